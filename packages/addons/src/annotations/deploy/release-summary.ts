/**
 * The part of a release's record that other commands read. `sagong deploy` stores each release as a
 * Secret in the project's namespace. Pure.
 */
import { decodeBase64 } from "@sagong/api/codec";
import type { Secret } from "@sagong/api/gen/core-v1";
import { decodeUtf8, isRecord, tryParseJson } from "@sagong/base";

/** Field manager of the writes of a release. */
export const RELEASE_MANAGER = "sagong-deploy";
/** Annotation of a released pod template. It tells the new pods of a workload from the old ones. */
export const TEMPLATE_DIGEST = "sagong.dev/template-digest";

/** `pending` and `reverting` mean that a command is at work, or has died. */
const RELEASE_STATES = ["pending", "succeeded", "reverting", "failed"] as const;

export interface ReleaseSummary {
  readonly number: number;
  readonly project: string;
  readonly state: (typeof RELEASE_STATES)[number];
  readonly author: string;
  /** Ends with `+changes` if files were not committed. */
  readonly commit?: string | undefined;
  readonly startedAt: string;
  /** The release to which `sagong rollback` goes from this one. */
  readonly previous?: number | undefined;
  /** The release that this rollback restores. */
  readonly restores?: number | undefined;
  readonly failure?: ReleaseFailure | undefined;
}

export interface ReleaseFailure {
  /** One sentence without a full stop. */
  readonly reason: string;
  /** The explanation of `sagong why` at the time of the failure. */
  readonly details: readonly string[];
}

/** Undefined if the Secret is not the record of a release. */
export function releaseSummaryOf({ data }: Secret): ReleaseSummary | undefined {
  const value = tryParseJson(decodeUtf8(decodeBase64(data?.["summary"] ?? "")));
  return isSummary(value) ? value : undefined;
}

function isSummary(value: unknown): value is ReleaseSummary {
  if (!isRecord(value)) return false;
  const { number, project, state, author, commit = "", startedAt, failure } = value;
  return (
    Number.isSafeInteger(number) &&
    RELEASE_STATES.some((one) => one === state) &&
    [project, author, commit, startedAt].every(isText) &&
    (failure === undefined || isFailure(failure))
  );
}

function isFailure(value: unknown): boolean {
  if (!isRecord(value)) return false;
  const { reason, details } = value;
  return isText(reason) && Array.isArray(details) && details.every(isText);
}

const isText = (value: unknown): boolean => typeof value === "string";
