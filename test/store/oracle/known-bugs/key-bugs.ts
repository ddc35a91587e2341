/** Known bugs of etcd in transactions, locks and elections. */
import { KvService } from "@sagong/kv/testing";
import { type Contest, CONTEST_PATH, STAYS_QUEUED } from "../contest.ts";
import { differingParts, isObjectOrArray } from "../step.ts";
import { type KnownBug, COMPACTED } from "./known-bug.ts";

const FUTURE = "11 etcdserver: mvcc: required revision is a future revision";

/** Errors of ranges and of puts. */
const UNREADABLE: ReadonlySet<unknown> = new Set([COMPACTED, FUTURE]);

const NO_LEASE = "5 etcdserver: requested lease not found";
const NO_KEY = "3 etcdserver: key not found";
const UNWRITABLE: ReadonlySet<unknown> = new Set([NO_LEASE, NO_KEY]);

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
    // Both errors are true. Sagong follows the release that it reports, 3.6.0.
    name: "etcd since 3.7 checks the lease of a transaction's put before its key",
    beginsIn: 7,
    goneIn: Number.POSITIVE_INFINITY,
    isMet: ({ step, ours, theirs }) =>
      step?.kind === "call" &&
      step.path === KvService.methods.txn.path &&
      ours === NO_KEY &&
      theirs === NO_LEASE,
  },
  {
    // Its index does not know the leases.
    name: "etcd since 3.7 omits the leases in a range of only keys",
    beginsIn: 7,
    goneIn: Number.POSITIVE_INFINITY,
    isMet: ({ step, ours, theirs }) =>
      step?.kind === "call" &&
      asksOnlyForKeys(step.request) &&
      differingParts(ours, theirs).every(
        (part) => /\.kvs\.\d+\.lease$/.test(part.path) && part.theirs === 0n,
      ),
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

/** Whether a range, or any range of a transaction, has `keysOnly`. */
function asksOnlyForKeys(request: unknown): boolean {
  if (!isObjectOrArray(request) || request instanceof Uint8Array) return false;
  return request["keysOnly"] === true || Object.values(request).some(asksOnlyForKeys);
}
