import type { Channel } from "@sagong/rpc";

/** The real members on which a chaos run works. */
export interface ChaosTarget {
  readonly members: readonly string[];
  /** Opens a new connection to the member. The caller closes it. */
  readonly connect: (member: string) => Channel;
  /** Undoes all faults. Rejects if a member does not come back. */
  readonly heal: () => Promise<void>;
}
