/**
 * Errors for requests that the core refuses in normal operation. Broken invariants fail assertions
 * instead.
 */

export type ProposalRefusal =
  | "no-leader"
  | "transferring-leadership"
  | "too-much-uncommitted"
  | "too-large"
  | "not-leader"
  | "change-under-way"
  | "closed";

/** The proposal did not enter the log, and never will. */
export class ProposalRefusedError extends Error {
  override readonly name: string = "ProposalRefusedError";
  readonly reason: ProposalRefusal;

  constructor(reason: ProposalRefusal, message: string) {
    super(message);
    this.reason = reason;
  }
}

/** No read index could be confirmed. The reader may retry. */
export class ReadIndexRefusedError extends Error {
  override readonly name: string = "ReadIndexRefusedError";
}
