/** Shells in containers. They survive a short interruption of the page's connection. */
import type { ObjectLocation } from "./objects.ts";

export interface ShellRequest {
  /** A pod, or an object with pods. */
  readonly place: ObjectLocation;
  /** Default: the container that kubectl exec takes. */
  readonly container?: string | undefined;
  /** Continues an open shell after an interruption. */
  readonly resumed?: ShellPosition | undefined;
}

export interface ShellPosition {
  /** Name of the shell. Only the page that opened the shell knows it. */
  readonly shell: string;
  /** Number of output characters that the page has received. */
  readonly received: number;
}

/** Typed text, or the terminal's size. `index` counts a shell's inputs from 0. */
export type ShellMessage =
  | { readonly text: string; readonly index: number }
  | { readonly columns: number; readonly rows: number };

export type ShellUpdate =
  /** Also sent after each interruption. `inputs` is the number of inputs that have arrived. */
  | {
      readonly kind: "started";
      readonly pod: string;
      readonly container: string;
      readonly position: ShellPosition;
      readonly inputs: number;
    }
  /** `position` is the position in the output after this text. */
  | { readonly kind: "output"; readonly text: string; readonly position: ShellPosition }
  /** `next`: where a new shell can be opened. The pod may have been replaced. */
  | { readonly kind: "ended"; readonly message: string; readonly next: ObjectLocation };
