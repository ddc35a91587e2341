/**
 * JSON messages on a page's WebSocket. The page opens parts of its view under ids that it chooses,
 * and receives updates for each part until it closes that part.
 */
import type { CallName } from "./calls.ts";
import type { LogEnd, LogLine, LogPositions } from "./logs.ts";
import type { ObjectLocation, ObjectView } from "./objects.ts";
import type { KeyEvent, KeyRange } from "./store.ts";
import type { TableQuery, TableUpdate } from "./table.ts";
import type { ShellRequest, ShellUpdate } from "./terminal.ts";

export type StreamRequest = PartRequest & { readonly id: number };

export type PartRequest =
  /** `at`: revision of an earlier state. Default: now. */
  | (DataRequest & { readonly at?: number | undefined })
  /** Opens a shell, or continues one. */
  | ({ readonly kind: "terminal" } & ShellRequest)
  /** Typed text for a shell. `index` counts a shell's inputs from 0. Default: the next one. */
  | { readonly kind: "input"; readonly text: string; readonly index?: number }
  /** The size of a shell's terminal. */
  | { readonly kind: "size"; readonly columns: number; readonly rows: number }
  | { readonly kind: "close" };

export type DataRequest =
  /** Asks for one answer. */
  | { readonly kind: "call"; readonly name: CallName; readonly input: object }
  /** Opens a table, or changes its query. Another type or namespace needs a new id. */
  | { readonly kind: "table"; readonly query: TableQuery }
  /** Follows an object. The values of a secret are hidden unless the user asks for them. */
  | { readonly kind: "object"; readonly place: ObjectLocation; readonly revealsSecrets?: boolean }
  /** Follows the logs of a pod, or of all pods that an object selects. */
  | { readonly kind: "logs"; readonly place: ObjectLocation; readonly after?: LogPositions }
  /** Follows the changes of a range of the store, after a revision. Default: from now on. */
  | { readonly kind: "keys"; readonly range: KeyRange; readonly after?: number | undefined };

/** The API server or the store. */
export type Source = "cluster" | "store";

export interface Outage {
  readonly reason: string;
  /** The last time at which the data was known to be current. */
  readonly sinceMs: number;
}

export type Outages = { readonly [S in Source]?: Outage | undefined };

/** Sent every second. */
export interface Pulse {
  readonly kind: "pulse";
  readonly outages: Outages;
}

export type StreamUpdate =
  | { readonly kind: "answer"; readonly id: number; readonly output: unknown }
  | { readonly kind: "table"; readonly id: number; readonly update: TableUpdate }
  /** The object as YAML, and its summary. Both are undefined if it does not exist. */
  | {
      readonly kind: "object";
      readonly id: number;
      readonly yaml?: string | undefined;
      readonly view?: ObjectView | undefined;
    }
  /** New log lines. Lines from different containers may overlap in time. */
  | {
      readonly kind: "logs";
      readonly id: number;
      readonly lines: readonly LogLine[];
      readonly end?: LogEnd;
      /** Reasons why lines are missing. They replace the earlier ones. */
      readonly missing?: readonly string[];
    }
  /**
   * Changes in the store. `omitted` counts the older changes that were skipped since the last
   * update.
   */
  | {
      readonly kind: "keys";
      readonly id: number;
      readonly events: readonly KeyEvent[];
      readonly omitted: number;
      /** The page has all changes up to this revision. */
      readonly revision: number;
      /** Whether the store has compacted changes that the page did not get. */
      readonly hasGap?: boolean;
    }
  | { readonly kind: "terminal"; readonly id: number; readonly update: ShellUpdate }
  /** The part cannot be opened, or has ended. A refusal is an answer, such as a missing right. */
  | {
      readonly kind: "failed";
      readonly id: number;
      readonly message: string;
      readonly isRefusal: boolean;
    };

/**
 * Subprotocol of the WebSocket. The page offers its token as a second subprotocol, because browsers
 * cannot add headers.
 */
export const STREAM_PROTOCOL = "console.sagong.dev";
export const TOKEN_PROTOCOL_PREFIX = "bearer.";
