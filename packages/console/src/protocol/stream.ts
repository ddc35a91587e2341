/**
 * JSON messages on a page's WebSocket. The page opens parts of its view under ids that it chooses,
 * and receives updates for each part until it closes that part.
 */
import type { Outages } from "./age.ts";
import type { CallName } from "./calls.ts";
import type { LogsRequest, LogsUpdate } from "./logs.ts";
import type { ObjectLocation, ObjectView } from "./objects.ts";
import type { KeyEvent, KeyRange } from "./store.ts";
import type { TableQuery, TableUpdate } from "./table.ts";
import type { ShellMessage, ShellRequest, ShellUpdate } from "./terminal.ts";

/** The request that opens each kind of part. */
export interface Requests {
  /** Asks for one answer. */
  readonly call: { readonly name: CallName; readonly input: object };
  readonly table: TableQuery;
  /** The values of a secret are hidden unless the user asks for them. */
  readonly object: { readonly place: ObjectLocation; readonly revealsSecrets: boolean };
  readonly logs: LogsRequest;
  /** Follows a range of the store after a revision. Default: from now on. */
  readonly keys: { readonly range: KeyRange; readonly after?: number | undefined };
  readonly terminal: ShellRequest;
}

export interface Updates {
  readonly call: unknown;
  readonly table: TableUpdate;
  /** Null if the object does not exist. */
  readonly object: { readonly yaml: string; readonly view: ObjectView } | null;
  readonly logs: LogsUpdate;
  readonly keys: {
    readonly events: readonly KeyEvent[];
    /** Number of older changes that were skipped since the last update. */
    readonly omitted: number;
    /** The page has all changes up to this revision. */
    readonly revision: number;
    /** Whether the store has compacted changes that the page did not get. */
    readonly hasGap?: boolean;
  };
  readonly terminal: ShellUpdate;
}

export type PartKind = keyof Requests;
/** A table gets a new query with the same type and namespace. */
export type PartMessage<K extends PartKind> = K extends "terminal" ? ShellMessage : Requests[K];

/** `at`: revision of an earlier state. Default: now. */
export type StreamRequest = { readonly id: number } & (
  | { readonly kind: PartKind; readonly request: object; readonly at?: number | undefined }
  | { readonly kind: "message"; readonly message: object }
  | { readonly kind: "close" }
);

export type StreamUpdate =
  | { readonly kind: "update"; readonly id: number; readonly update: unknown }
  /** The part has ended. A refusal is an answer, such as a missing right. */
  | { readonly kind: "failed" | "refused"; readonly id: number; readonly reason: string }
  /** Sent every second. */
  | { readonly kind: "pulse"; readonly outages: Outages };

/**
 * Subprotocol of the WebSocket. The page offers its token as a second subprotocol, because browsers
 * cannot add headers.
 */
export const STREAM_PROTOCOL = "console.sagong.dev";
export const TOKEN_PROTOCOL_PREFIX = "bearer.";
