/**
 * A program is a list of steps with requests. The steps are data, so that two servers get the same
 * ones, and they can be shortened and printed. Revisions are those of a store that was empty at
 * revision 1. `Names` translates them for each server. Besides requests, a program can have a step
 * in which our store rebuilds its state.
 */
import { type CallOptions, type Channel, type MethodDescriptor, RpcError } from "@sagong/rpc";
import type { WatchCreateRequest } from "@sagong/kv/testing";
import { isDeepStrictEqual } from "node:util";
import type { IdTranslator } from "./names.ts";

/** Password of every user. */
export const PASSWORD = "secret";
/**
 * Once the store has passed this revision, the revisions in steps shift with the store, and this
 * number stands for the latest revision. This way, the requests of a long program still name recent
 * revisions.
 */
export const PRESENT_REVISION = 16;
/** Reports abbreviate keys above this length. Such long keys repeat one letter. */
const TEXT_LENGTH_MAX = 40;

/** The ways in which our store rebuilds its state. */
export const REBUILDS = [
  "restart",
  "kill -9",
  "compaction and restart",
  "Raft snapshot",
  "refill",
  "snapshot file",
  "continuous backup",
  "import from etcd",
] as const;
export type Rebuild = (typeof REBUILDS)[number];

/** One request with one answer, or several that are compared together. */
export interface CallStep {
  readonly kind: "call";
  /** For example `/etcdserverpb.KV/Put`. Only the last word is printed. */
  readonly path: string;
  readonly request: unknown;
  /** User whose token is sent. Default: no token. */
  readonly user?: string;
  readonly send: (channel: Channel, names: IdTranslator, options: CallOptions) => Promise<unknown>;
}

/**
 * One request on one of the program's watch streams. A stream belongs to the `user` of its first
 * request.
 */
export type WatchStep = { readonly user?: string } & (
  | { readonly kind: "watch"; readonly stream: number; readonly request: WatchCreateRequest }
  | { readonly kind: "cancel-watch"; readonly stream: number; readonly watchId: number }
  | { readonly kind: "watch-progress"; readonly stream: number }
);

export type RequestStep = CallStep | WatchStep;

export interface RebuildStep {
  readonly kind: "rebuild";
  readonly how: Rebuild;
  /** The revision of the compaction, if the rebuild has one. */
  readonly revision: number;
}

/** `begin-backup` starts the continuous backup that a later rebuild restores. */
export type Step = RequestStep | RebuildStep | { readonly kind: "begin-backup" };

export function callStep<Request, Response>(
  method: MethodDescriptor<Request, Response, "unary">,
  fields: Partial<Request>,
  user?: string,
): CallStep {
  const request = method.request.create(fields);
  return {
    kind: "call",
    path: method.path,
    request,
    ...(user === undefined ? {} : { user }),
    send: (channel, names, options) => channel.unary(method, names.toServer(request), options),
  };
}

/** Returns the response, or the code and text of a refusal. */
export async function answerOf<T>(call: Promise<T>): Promise<T | string> {
  try {
    return await call;
  } catch (error) {
    if (!(error instanceof RpcError)) throw error;
    return `${error.code} ${error.message}`;
  }
}

/**
 * Text of a step such as `alice: Put {key: "a", value: "1"}`. Fields with default values are
 * omitted.
 */
export function stepText(step: Step): string {
  if (step.kind === "begin-backup") return "begin a continuous backup";
  if (step.kind === "rebuild") {
    const at = step.how === "compaction and restart" ? ` at revision ${step.revision}` : "";
    return `rebuild by ${step.how}${at}`;
  }
  const caller = step.user === undefined ? "" : `${step.user}: `;
  switch (step.kind) {
    case "call": {
      const method = step.path.slice(step.path.lastIndexOf("/") + 1);
      return `${caller}${method} ${valueText(step.request)}`;
    }
    case "watch":
      return `${caller}stream ${step.stream}: Watch ${valueText(step.request)}`;
    case "cancel-watch":
      return `${caller}stream ${step.stream}: cancel watch ${step.watchId}`;
    case "watch-progress":
      return `${caller}stream ${step.stream}: ask for progress`;
  }
}

export function valueText(value: unknown): string {
  if (value instanceof Uint8Array) return valueText(Buffer.from(value).toString("latin1"));
  if (typeof value === "string" && value.length > TEXT_LENGTH_MAX && /^(.)\1{8}/.test(value)) {
    return JSON.stringify(`${value.slice(0, 3)}…${value.slice(-3)} (${value.length} bytes)`);
  }
  if (typeof value === "bigint") return String(value);
  if (Array.isArray(value)) return `[${value.map(valueText).join(", ")}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value) ?? "nothing";
  const fields = Object.entries(value).filter(([, field]) => !isDefault(field));
  return `{${fields.map(([name, field]) => `${name}: ${valueText(field)}`).join(", ")}}`;
}

export interface DifferingPart {
  /** For example `events.0.type`. */
  readonly path: string;
  readonly ours: unknown;
  readonly theirs: unknown;
}

/**
 * Differing parts in the order of the answer. For steps that are compared together this is the
 * order of execution.
 */
export function differingParts(
  ours: unknown,
  theirs: unknown,
  path = "answer",
): readonly DifferingPart[] {
  if (isDeepStrictEqual(ours, theirs)) return [];
  if (!isObjectOrArray(ours) || !isObjectOrArray(theirs)) return [{ path, ours, theirs }];
  const names = new Set([...Object.keys(ours), ...Object.keys(theirs)]);
  return [...names].flatMap((name) => differingParts(ours[name], theirs[name], `${path}.${name}`));
}

export function isObjectOrArray(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null;
}

function isDefault(value: unknown): boolean {
  if (value instanceof Uint8Array || Array.isArray(value)) return value.length === 0;
  return value === undefined || value === "" || value === false || value === 0 || value === 0n;
}
