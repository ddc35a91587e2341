/** Known bugs of etcd in transactions, locks and elections. */
import { KvService } from "@sagong/kv/testing";
import { type Contest, CONTEST_PATH, STAYS_QUEUED } from "../contest.js";
import { differingParts, isObjectOrArray } from "../step.js";
import { type KnownBug, COMPACTED } from "./known-bug.js";

const FUTURE = "11 etcdserver: mvcc: required revision is a future revision";

/** Errors of ranges and of puts. */
const UNREADABLE: ReadonlySet<unknown> = new Set([COMPACTED, FUTURE]);

const UNWRITABLE: ReadonlySet<unknown> = new Set([
  "5 etcdserver: requested lease not found",
  "3 etcdserver: key not found",
]);

/** Sagong's errors for a lease that ended while it waited. */
const EXPIRED: Readonly<Record<Contest["service"], string>> = {
  lock: "2 mutex: session is expired",
  election: "2 election: not leader",
};

export const KEY_BUGS: readonly KnownBug[] = [
  {
    // etcd tries to delete the key without the caller's login, so the deletion is refused.
    name: "etcd keeps a user in the queue who has given up waiting",
    goneIn: Number.POSITIVE_INFINITY,
    endsProgram: true,
    isMet: ({ step, ours, theirs }) =>
      step?.kind === "call" &&
      step.path === CONTEST_PATH &&
      isObjectOrArray(ours) &&
      isObjectOrArray(theirs) &&
      ours["ended"] === undefined &&
      theirs["ended"] === STAYS_QUEUED,
  },
  {
    name: "etcd before 3.6 checks the puts of a transaction before its ranges",
    goneIn: 6,
    isMet: ({ step, ours, theirs }) =>
      step?.kind === "call" &&
      step.path === KvService.methods.txn.path &&
      UNREADABLE.has(ours) &&
      UNWRITABLE.has(theirs),
  },
  {
    name: "etcd gives a lock or the lead to who has waited for it, though its lease has ended",
    goneIn: Number.POSITIVE_INFINITY,
    isMet: ({ step, ours, theirs }) => {
      if (step?.kind !== "call" || step.path !== CONTEST_PATH) return false;
      const { service, first, second, ending } = step.request as Contest;
      const parts = differingParts(ours, theirs);
      const [part] = parts;
      return (
        ending === "second ends" &&
        first !== second &&
        parts.length === 1 &&
        part?.path === "answer.gained" &&
        part.ours === EXPIRED[service] &&
        typeof part.theirs !== "string"
      );
    },
  },
];
