import type { PartKind, PartMessage, Updates } from "../../protocol/stream.ts";
import type { ClusterAccess } from "../cluster-access.ts";

/** The server's end of a part of a page. */
export interface Part<K extends PartKind> {
  /** The cluster at the moment that the page shows. */
  readonly cluster: ClusterAccess;
  /** Aborted when the page closes the part, or with `DISCONNECTED` if it may come back. */
  readonly signal: AbortSignal;
  /** Rejects when the signal is aborted. */
  readonly messages: AsyncIterable<readonly [PartMessage<K>]>;
  /** Resolves when the page can take more. */
  readonly send: (update: Updates[K]) => Promise<void>;
  /** Shows an error on the page, unless the part is closed. */
  readonly fail: (error: unknown) => Promise<void>;
}

export const DISCONNECTED: Error = new Error("the page has disconnected");
