/**
 * Decides which callers may access a member's guarded keys: callers within this process, and
 * clients with a certificate from the authority that the store trusts. An in-process component that
 * forwards requests, such as a gateway, must also forward the original caller's identity.
 */
import { GuardedKeys } from "../apply/guarded-keys.ts";
import type { Caller } from "../authentication/authenticator.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import { PlainCompaction } from "./plain-compaction.ts";

export class GuardedKeyAccess {
  readonly #keys: GuardedKeys;
  readonly #compaction: PlainCompaction;

  /** `prefix` is the prefix of the guarded keys. */
  constructor(prefix: string, store: MvccStore) {
    this.#keys = new GuardedKeys(prefix);
    this.#compaction = new PlainCompaction(prefix, store);
  }

  /**
   * Returns the object that simulates compactions for this caller. Returns undefined if the caller
   * may really compact the store.
   */
  compactionOf(caller: Caller | undefined): PlainCompaction | undefined {
    return this.keysForbiddenTo(caller) && this.#compaction;
  }

  /**
   * Returns the keys that the caller may not access, or undefined if all are accessible. An
   * undefined caller is the member itself.
   */
  keysForbiddenTo(caller: Caller | undefined): GuardedKeys | undefined {
    if (caller === undefined || caller.isInProcess === true) return undefined;
    return caller.peerIdentity === undefined ? this.#keys : undefined;
  }
}
