/** Mistakes in leases: when they end, which keys are attached to them, and who may end them. */
import type { Mutant } from "./mutant.ts";
import { LEASED, repeatInRounds } from "./mutant-hints.ts";

const KV = "packages/kv/src";

/** Each leader is paused and cut off until the next one has revoked some leases. */
const LEADERS_PAUSED = repeatInRounds({ count: 4, everyMs: 5_000 }, [
  { fault: "old-leader-revoke", atMs: 0, durationMs: 4_000 },
]);

export const LEASE_MUTANTS: readonly Mutant[] = [
  {
    name: "old-leader-revokes",
    class: "own: lease",
    mistake: "an old leader revokes a lease that a new leader has renewed",
    file: `${KV}/apply/lease-operations.ts`,
    edits: [{ find: "if (expiredInTerm !== 0 && expiredInTerm !== term)", replace: "if (false)" }],
    expects: ["lease-not-early", "lock-exclusive"],
    hints: { seed: 24, members: 3, faults: ["old-leader-revoke", "lease-expiry-under-pause"] },
  },
  {
    name: "new-leader-expires-early",
    class: "own: lease",
    mistake: "a new leader does not renew the leases",
    file: `${KV}/lease/lessor.ts`,
    edits: [
      {
        find: "lease.expiresMs = nowMs + seconds * 1000 + extendMs;",
        replace: "lease.expiresMs = nowMs + extendMs;",
      },
    ],
    expects: ["lease-not-early", "lock-exclusive"],
    hints: { members: 3, faults: ["kill-leader", "isolate-leader"] },
  },
  {
    name: "lease-never-ends",
    class: "own: lease",
    mistake: "a lease never expires under the leader that granted it",
    file: `${KV}/lease/lessor.ts`,
    edits: [
      {
        find: "this.#isLeader ? nowMs + ttlSeconds * 1000 : Number.POSITIVE_INFINITY",
        replace: "Number.POSITIVE_INFINITY",
      },
    ],
    expects: ["lease-not-outlived", "progress-after-heal"],
    hints: {},
  },
  {
    name: "renewal-forgotten",
    class: "own: lease",
    mistake: "a renewal is answered but has no effect",
    file: `${KV}/lease/lessor.ts`,
    edits: [
      {
        find: "lease.expiresMs = Math.max(lease.expiresMs, nowMs + lease.ttlSeconds * 1000);",
        replace: "",
      },
    ],
    expects: ["lease-not-early", "lock-exclusive"],
    hints: {},
  },
  {
    name: "renewal-before-apply",
    class: "own: lease",
    mistake: "a leader renews a lease whose revocation is committed but not applied yet",
    file: `${KV}/lease-expiry/lease-expiry.ts`,
    edits: [
      { find: "checkCurrent(nowMs) && !isRevocationPending(id)", replace: "checkCurrent(nowMs)" },
    ],
    expects: ["lease-stays-gone"],
    hints: { seed: 2, members: 3, faults: ["slow-disk", "sync-stall"], profile: LEASED },
  },
  {
    name: "renewal-after-a-pause",
    class: "own: lease",
    mistake: "a leader renews leases however long ago a majority has confirmed it",
    file: `${KV}/lease-expiry/leader-confirmation.ts`,
    edits: [{ find: "if (ageMs >= CONFIRMED_MS)", replace: "if (false)" }],
    expects: ["lease-stays-gone", "lease-not-early", "lock-exclusive"],
    hints: { seed: 4, members: 3, schedule: LEADERS_PAUSED, profile: LEASED },
  },
  {
    name: "expired-lease-comes-back",
    class: "own: lease",
    mistake: "a lease is reported as gone before its revocation is applied",
    file: `${KV}/lease-expiry/lease-expiry.ts`,
    edits: [{ find: "const revocation = this.#revokeIfExpired(id, term);", replace: "return 0;" }],
    expects: ["lease-stays-gone"],
    hints: {},
  },
  {
    name: "stale-list-of-leases",
    class: "own: lease",
    mistake: "a member lists the leases of its own state, however old it is",
    file: `${KV}/member/lease-requests.ts`,
    edits: [{ find: "await this.#parts.reads.wait();", replace: "" }],
    expects: ["lease-stays-gone", "lease-not-early"],
    hints: { members: 3 },
  },
  {
    name: "key-stays-on-its-old-lease",
    class: "own: lease",
    mistake: "a key with a new lease, or none, is still deleted with the old lease",
    file: `${KV}/mvcc/keys/lease-index.ts`,
    edits: [
      {
        find: "if (leaseBefore !== 0n)",
        replace: "if (leaseBefore !== 0n && change.version === 0)",
      },
    ],
    expects: ["linearizable", "lease-not-early", "members-equal", "members-equal-hash"],
    hints: {},
  },
  {
    name: "attachments-lost-on-restart",
    class: "own: lease",
    mistake: "a restart forgets the keys of leases",
    file: `${KV}/mvcc/open-store.ts`,
    edits: [
      {
        find: "data.leases.index.runSet.load(record.leases, record);",
        replace: ";",
      },
    ],
    expects: [
      "rebuilt-as-served",
      "members-equal",
      "members-equal-hash",
      "lease-not-outlived",
      "linearizable",
      "progress-after-heal",
    ],
    hints: { faults: ["kill-all", "rolling-restart"] },
  },
  {
    name: "lease-not-stored",
    class: "own: lease",
    mistake: "leases are not stored, so a restart forgets them",
    file: `${KV}/apply/lease-operations.ts`,
    edits: [
      {
        find: "backend.put(key, sealValue(key, LeaseRecord.encode(LeaseRecord.create({ id, ttl }))));",
        replace: "",
      },
    ],
    expects: [
      "rebuilt-as-served",
      "members-equal",
      "members-equal-hash",
      "lease-not-outlived",
      "linearizable",
      "liveness",
    ],
    hints: { faults: ["kill-all", "rolling-restart"] },
  },
  {
    name: "revoked-lease-keeps-its-keys",
    class: "own: lease",
    mistake: "the last of a lease's keys outlives it",
    file: `${KV}/apply/lease-operations.ts`,
    edits: [
      { find: "store.delete(", replace: "store.leases.totalsOf(id).keys > 1 && store.delete(" },
    ],
    expects: ["lease-not-outlived", "linearizable"],
    hints: {},
  },
];
