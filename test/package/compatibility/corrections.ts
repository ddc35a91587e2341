/**
 * Changes since a release that correct a wrong result, each with its reason. Any other change fails
 * the test.
 */

export interface Correction {
  /** The releases that had the wrong result. */
  readonly of: readonly string[];
  readonly part: "types" | "commands" | "cluster";
  readonly changes: readonly string[];
  readonly why: string;
}

export const CORRECTIONS: readonly Correction[] = [
  {
    of: ["9b27a4f2"],
    part: "commands",
    changes: ["sagong logs --max-log-requests default is gone"],
    why: "Following more than five logs was refused, and now works.",
  },
  {
    of: ["9b27a4f2"],
    part: "commands",
    changes: ["sagong start --port-offset default is gone"],
    why: "A new cluster still has the offset 0. Since ade8ad53, a folder keeps that of its last start.",
  },
];
