/**
 * Detects when a cluster must switch to another address of its machine, for example when a laptop
 * changes its network. Pods with their own networks reach DNS and the API server at that address.
 */
import { type Clock, delay } from "@sagong/base";
import { OWN_ADDRESS } from "../layout/network.ts";

export interface WatchedAddresses {
  /** The address that the cluster uses. */
  readonly current: string;
  /** The cluster's previous address. Other machines may have joined at that address. */
  readonly previous: string | undefined;
}

export interface AddressWatchDependencies {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly isAssigned: (address: string) => boolean;
}

const POLL_MS = 1_000;
/** A change must last for this many polls. An address is briefly gone while a laptop wakes up. */
const POLLS = 5;

/** Resolves with the reason for a restart. Rejects with the reason of `signal`. */
export async function awaitAddressChange(
  { current, previous }: WatchedAddresses,
  { clock, signal, isAssigned }: AddressWatchDependencies,
): Promise<string> {
  const findReason = (): string | undefined => {
    if (!isAssigned(current)) return `This machine no longer has the address ${current}`;
    const isBack = current === OWN_ADDRESS && previous !== undefined && isAssigned(previous);
    return isBack ? `This machine has the address ${previous} again` : undefined;
  };
  for (let polls = 0; ;) {
    await delay(clock, POLL_MS, signal);
    const reason = findReason();
    polls = reason === undefined ? 0 : polls + 1;
    if (reason !== undefined && polls === POLLS) return reason;
  }
}
