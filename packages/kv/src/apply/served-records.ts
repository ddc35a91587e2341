/**
 * Records checksums of this member's state when it applies a comparison entry. Leases and users
 * have no history, so all members must compute their checksums at the same log entry. The checksums
 * are computed from the structures that answer requests, not from the database.
 *
 * Members of two releases compare these checksums during an upgrade, so their definition must not
 * change.
 */
import { crc32c, encodeUtf8 } from "@sagong/base";
import type { AuthStore } from "../auth/auth-store.ts";
import { Role, User } from "../gen/auth.ts";
import type { ServedChecksums } from "../gen/store.ts";
import type { Lessor } from "../lease/lessor.ts";
import { fromBinaryString } from "../mvcc/binary-string.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import { scanLease } from "../mvcc/scan-keys.ts";
import type { Steps, Wait } from "../mvcc/steps.ts";

/**
 * Maximum number of records. Each member runs one comparison at a time, so this is more than
 * enough.
 */
const RECORDS_MAX = 32;

/** The keys themselves can be read later, at `revision`. */
export interface ChecksumRecord extends Omit<ServedChecksums, "keys"> {
  readonly keyCount: number;
}

interface ChecksummedState {
  readonly store: MvccStore;
  readonly lessor: Lessor;
  readonly auth: AuthStore;
}

export class ChecksumRecords {
  readonly #records = new Map<number, ChecksumRecord>();

  *record(comparisonId: number, { store, lessor, auth }: ChecksummedState): Steps<void, Wait> {
    this.#records.set(comparisonId, {
      revision: store.revision,
      keyCount: store.index.countLive({ start: "", end: undefined }),
      leases: yield* leasesChecksum(store, lessor),
      users: usersChecksum(auth),
    });
    const [oldest] = this.#records.keys();
    if (oldest !== undefined && this.#records.size > RECORDS_MAX) this.#records.delete(oldest);
  }

  /** Returns undefined if this member has not applied the entry itself, for example after a snapshot. */
  get(comparisonId: number): ChecksumRecord | undefined {
    return this.#records.get(comparisonId);
  }
}

/** Uses a sum, because earlier releases keep a lease's keys in any order. */
function* leasesChecksum(store: MvccStore, lessor: Lessor): Steps<number, Wait> {
  let sum = 0;
  for (const { id, ttlSeconds } of lessor.all()) {
    const ofLease = crc32c(encodeUtf8(`${id} ${ttlSeconds}`));
    sum = (sum + ofLease) >>> 0;
    yield* scanLease(store, id, (key) => {
      sum = (sum + crc32c(fromBinaryString(key), ofLease)) >>> 0;
    });
    yield 1;
  }
  return sum;
}

function usersChecksum(auth: AuthStore): number {
  const omitted = auth.hashesMayDiffer ? { password: new Uint8Array() } : {};
  const records = [
    ...auth.users().map((user) => User.encode({ ...user, ...omitted })),
    ...auth.roles().map((role) => Role.encode(role)),
  ];
  const state = crc32c(encodeUtf8(`${auth.isEnabled} ${auth.revision}`));
  return records.reduce((sum, record) => (sum + crc32c(record)) >>> 0, state);
}
