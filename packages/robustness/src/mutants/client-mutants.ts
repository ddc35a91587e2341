/** Mistakes of the shipped client. */
import type { Service, TrafficProfile } from "../traffic/traffic-profile.ts";
import { CONTENDED, repeatInRounds, type RoundFault } from "./mutant-hints.ts";
import type { Mutant, MutantHints } from "./mutant.ts";

const CLIENT = "packages/kv/src/client";
const PUBLIC = "packages/kv/src/public-client";

/** Each service runs many times, so that one of them is likely to use the troubled member. */
function serving(service: Service, more: Partial<TrafficProfile> = {}): TrafficProfile {
  const weights = { ...CONTENDED.weights, get: 0, delete: 10, txn: 20 };
  const services = Array<Service>(12).fill(service);
  return { ...CONTENDED, name: service, kvClients: 1, weights, services, ...more };
}

/** Three members, and the fault twice for eight seconds. */
function twice(fault: string, profile: TrafficProfile): MutantHints {
  const round: RoundFault = { fault, atMs: 0, durationMs: 8_000, parameters: { leader: true } };
  return { members: 3, profile, schedule: repeatInRounds({ count: 2, everyMs: 10_000 }, [round]) };
}

const withoutFaults = (profile: TrafficProfile): MutantHints => ({
  members: 1,
  profile,
  schedule: [],
});
const LOCKERS: TrafficProfile = { ...CONTENDED, name: "lockers", kvClients: 0, lockClients: 6 };
const WRITERS = serving("writer", { kvClients: 0 });

export const CLIENT_MUTANTS: readonly Mutant[] = [
  {
    name: "watch-stays-behind-partition",
    class: "own: the client",
    mistake: "a watch stays silent at a member that is cut off from the others",
    file: `${CLIENT}/resuming-watch.ts`,
    edits: [
      { find: "metadata: REQUIRE_LEADER, ", replace: "" },
      { find: "interrupt(failure);", replace: ";" },
    ],
    expects: ["client-goes-on"],
    hints: { ...twice("isolate-leader", serving("watch")), seed: 2 },
  },
  {
    name: "watch-stays-at-frozen-member",
    class: "own: the client",
    mistake: "a watch ignores that its member answers no probe",
    file: `${CLIENT}/resuming-watch.ts`,
    edits: [{ find: "interrupt(failure);", replace: ";" }],
    expects: ["client-goes-on"],
    hints: twice("pause-long", serving("watch")),
  },
  {
    name: "resumed-watch-repeats",
    class: "own: the client",
    mistake: "a watch yields its last revision again after a failover",
    file: `${CLIENT}/resuming-watch.ts`,
    edits: [{ find: "this.#spec.repeatsLast ? revision : revision + 1", replace: "revision" }],
    expects: ["client-watch-exact"],
    hints: twice("kill-leader", serving("watch")),
  },
  {
    name: "cache-replays-old-changes",
    class: "own: the client",
    mistake: "after onLost, a watch yields changes that are older than the reloaded state",
    file: `${PUBLIC}/watch.ts`,
    edits: [{ find: "reloaded = await readRevision();", replace: ";" }],
    expects: ["client-never-back"],
    hints: withoutFaults(serving("cache", { compactionMs: 400 })),
  },
  {
    name: "mirror-shows-half-a-transaction",
    class: "own: the client",
    mistake: "a mirror applies the changes of a transaction one by one",
    file: `${PUBLIC}/mirror.ts`,
    edits: [
      {
        find: "this.#apply(revision, this.#changesOf(group));",
        replace: "for (const one of group) this.#apply(revision, this.#changesOf([one]));",
      },
    ],
    expects: ["client-copy-true"],
    hints: withoutFaults(serving("mirror")),
  },
  {
    name: "mirror-never-says-stale",
    class: "own: the client",
    mistake: "a mirror says that it is current while its member is frozen",
    file: `${PUBLIC}/mirror.ts`,
    edits: [{ find: ", leaderWaitMs: 0 }", replace: " }" }],
    expects: ["client-says-stale", "client-goes-on"],
    hints: twice("pause-long", serving("mirror")),
  },
  {
    name: "holder-misses-deleted-key",
    class: "own: the client",
    mistake: "a leader or the holder of a lock goes on after its key was deleted",
    file: `${PUBLIC}/queue-place.ts`,
    edits: [{ find: "void held.followKey(", replace: "void (" }],
    expects: ["client-lost-in-time"],
    hints: withoutFaults(LOCKERS),
  },
  {
    name: "lease-outlives-its-renewals",
    class: "own: the client",
    mistake: "a holder believes in its lease for twice the TTL after a renewal",
    file: `${PUBLIC}/lease.ts`,
    edits: [{ find: "renewedAtMs + ttl * 1000", replace: "renewedAtMs + ttl * 2000" }],
    expects: ["client-lost-in-time"],
    hints: twice("kill-majority", LOCKERS),
  },
  {
    name: "lock-without-waiting",
    class: "own: the client",
    mistake: "a waiter takes the lock although an older key is in the queue",
    file: `${PUBLIC}/queue-place.ts`,
    edits: [
      { find: "await queue.waitUntilFirst(place, refuseForeign)", replace: "place.revision" },
    ],
    expects: ["lock-exclusive"],
    hints: withoutFaults(LOCKERS),
  },
  {
    name: "deleted-registration-stays-away",
    class: "own: the client",
    mistake: "a registration does not write its key again after a deletion",
    file: `${PUBLIC}/registration.ts`,
    edits: [{ find: "if (found && (this.#isTaken ||", replace: "if (!found || (this.#isTaken ||" }],
    expects: ["client-comes-back"],
    hints: { ...withoutFaults(serving("registration", { kvClients: 0 })), safetyMs: 60_000 },
  },
  {
    name: "lost-answer-counts-as-refusal",
    class: "own: the client",
    mistake: "the error of a write without an answer says that it did not happen",
    file: `${CLIENT}/endpoints.ts`,
    edits: [
      { find: "{ cause, trailers, mayHaveHappened }", replace: "{ mayHaveHappened: false }" },
    ],
    expects: ["client-verdict-true"],
    hints: { ...twice("pause-long", WRITERS), seed: 3 },
  },
  {
    name: "refusal-counts-as-lost-answer",
    class: "own: the client",
    mistake: "the error of a refused connection says that the write may have happened",
    file: `${CLIENT}/endpoints.ts`,
    edits: [{ find: "{ cause, trailers, mayHaveHappened }", replace: "{ cause, trailers }" }],
    expects: ["client-verdict-true"],
    hints: twice("kill-all", WRITERS),
  },
  {
    name: "lost-write-waits-for-timeout",
    class: "own: the client",
    mistake: "a write that was on its way to a lost leader waits for its timeout",
    file: "packages/kv/src/consensus/proposals.ts",
    edits: [{ find: "if (term === this.#appliedTerm) return;", replace: "return;" }],
    expects: ["client-write-ends"],
    hints: twice("isolate-leader", WRITERS),
  },
  {
    name: "transact-compares-nothing",
    class: "own: the client",
    mistake: "transact() commits although another client has changed what it read",
    file: `${PUBLIC}/software-transaction.ts`,
    edits: [
      { find: 'if (this.#isolation === "read-committed") return [];', replace: "return [];" },
    ],
    expects: ["client-no-lost-update"],
    hints: withoutFaults(WRITERS),
  },
];
