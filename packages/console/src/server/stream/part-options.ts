import type { StreamRequest, StreamUpdate } from "../../protocol/stream.ts";
import type { ClusterAccess } from "../cluster-access.ts";

export interface PartOptions {
  readonly cluster: ClusterAccess;
  /** Resolves when the page can take more. */
  readonly send: (update: StreamUpdate) => Promise<void>;
}

/** Options of a part that sends data until the page closes it. `cluster` is at the asked moment. */
export interface FollowOptions extends PartOptions {
  readonly signal: AbortSignal;
  /** Shows an error on the page, unless the part is closed. */
  readonly fail: (error: unknown) => Promise<void>;
  /** The page's latest request for this part, and a listener for the next ones. */
  readonly latest: { request: StreamRequest; onChange?: () => void };
}
