/**
 * The content of the store at a given revision, from a snapshot and the changes after it. Users and
 * roles are those of the snapshot, because a watch does not report them.
 */
import { EventType } from "../../gen/kv.ts";
import { type AuthState, type BackupRecord, LeaseRecord } from "../../gen/store.ts";
import type { Role, User } from "../../gen/auth.ts";
import { toBinaryString } from "../../mvcc/binary-string.ts";
import { DamagedFileError } from "../bolt/damaged-file-error.ts";
import type { FoundVersion, StoreContents } from "../snapshot-contents.ts";

/** TTL in seconds for a lease that ended before its TTL could be read. */
const UNKNOWN_LEASE_TTL = 60;

export class StateAtRevision implements StoreContents {
  readonly #base: StoreContents;
  readonly #records: () => Iterable<BackupRecord>;
  readonly #start: number;
  readonly #revision: number;

  /**
   * `records` returns all records, starting at or before the snapshot's revision. Every call must
   * return the same records. `start` is the revision that the snapshot must have.
   */
  constructor(
    base: StoreContents,
    records: () => Iterable<BackupRecord>,
    { start, revision }: { readonly start: number; readonly revision: number },
  ) {
    this.#start = start;
    this.#base = base;
    this.#records = records;
    this.#revision = revision;
  }

  get compactRevision(): number {
    return this.#base.compactRevision;
  }

  *versions(): Generator<FoundVersion, number> {
    const start = yield* this.#base.versions();
    if (start !== this.#start) {
      throw new DamagedFileError(0, `it has revision ${start}, expected ${this.#start}`);
    }
    let [last, sub] = [start, 0];
    for (const { events } of this.#records()) {
      for (const { type, kv } of events) {
        const revision = kv?.modRevision ?? 0;
        if (!kv || revision <= start) continue;
        if (revision > this.#revision) return last;
        if (revision > last + 1) {
          throw new Error(`the changes continue with revision ${revision}, expected ${last + 1}`);
        }
        sub = revision === last ? sub + 1 : 0;
        last = revision;
        const { createRevision, version, value, lease } = kv;
        const rest =
          type === EventType.DELETE
            ? { createRevision: 0, version: 0, value: new Uint8Array(), lease: 0n }
            : { createRevision, version, value, lease };
        yield { sub, version: { key: toBinaryString(kv.key), modRevision: revision, ...rest } };
      }
    }
    if (last < this.#revision) {
      throw new Error(`the changes end at revision ${last}, expected ${this.#revision}`);
    }
    return last;
  }

  leases(): readonly LeaseRecord[] {
    const leases = new Map(this.#base.leases().map((lease) => [lease.id, lease]));
    for (const { events, leases: more } of this.#records()) {
      for (const lease of more) leases.set(lease.id, lease);
      for (const { kv } of events) {
        const id = kv?.lease ?? 0n;
        if ((kv?.modRevision ?? 0) > this.#revision) return [...leases.values()];
        if (id !== 0n && !leases.has(id)) {
          leases.set(id, LeaseRecord.create({ id, ttl: UNKNOWN_LEASE_TTL }));
        }
      }
    }
    return [...leases.values()];
  }

  users(): readonly User[] {
    return this.#base.users();
  }

  roles(): readonly Role[] {
    return this.#base.roles();
  }

  authState(): AuthState | undefined {
    return this.#base.authState();
  }
}
