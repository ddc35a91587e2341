/** Progress events of a pull, for terminals and for events of pods. */
import type { Digest } from "../format/digest.ts";

export type PullEvent =
  | { readonly kind: "resolving"; readonly name: string; readonly host: string }
  | {
      readonly kind: "resolved";
      readonly name: string;
      readonly digest: Digest;
      /**
       * All of the image's blobs. Blobs that are already in the store count as fully downloaded.
       */
      readonly blobs: readonly PullProgress[];
    }
  | ({ readonly kind: "progress" } & PullProgress)
  | { readonly kind: "retry"; readonly reason: string; readonly inMs: number }
  /** A mirror has failed, and the next endpoint is tried. */
  | { readonly kind: "next"; readonly host: string; readonly reason: string };

export interface PullProgress {
  readonly digest: Digest;
  readonly receivedBytes: number;
  readonly size: number;
}
