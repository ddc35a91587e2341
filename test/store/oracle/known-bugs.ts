/**
 * Wrong answers of the original etcd that are known, by release. Each meeting is counted. If the
 * servers may have different states afterwards, the program ends there. Each name describes etcd's
 * behaviour, and `goneIn` the release that fixed it.
 */
import { compareBytes } from "@sagong/base";
import { EventType } from "@sagong/kv/client";
import {
  AlarmType,
  AuthService,
  ClusterService,
  ElectionService,
  type HashKVRequest,
  KvService,
  MaintenanceService,
  type Member,
  type MemberUpdateRequest,
  type TxnRequest,
} from "@sagong/kv/testing";
import { isDeepStrictEqual } from "node:util";
import type { AlarmHistory } from "./alarm-history.js";
import { type Contest, CONTEST_PATH, STAYS_QUEUED } from "./contest.js";
import type { ReadableState } from "./readable-state.js";
import { differingParts, isComposed, type RequestStep, valueText } from "./step.js";

export interface Answered {
  /** The step that was answered; undefined for the events of watches and for whole states. */
  readonly step: RequestStep | undefined;
  readonly ours: unknown;
  readonly theirs: unknown;
  /** Added to the revisions of the step (see `PRESENT_REVISION`). Default: 0. */
  readonly shift?: number;
  /** Alarms that the program has raised so far. Default: none. */
  readonly alarms?: AlarmHistory | undefined;
}

interface KnownBug {
  readonly name: string;
  /** The first minor release of etcd 3 without the bug. */
  readonly goneIn: number;
  /** Whether the servers may have different states afterwards. Default: only the answers differ. */
  readonly endsProgram?: true;
  readonly isMet: (answered: Answered) => boolean;
}

const DENIED = "7 etcdserver: permission denied";
const COMPACTED = "11 etcdserver: mvcc: required revision has been compacted";
const FUTURE = "11 etcdserver: mvcc: required revision is a future revision";
const NO_USER = "3 etcdserver: user name is empty";
const BAD_TOKEN = "16 etcdserver: invalid auth token";

/** Refusals because of the caller. */
const NOT_ADMITTED: ReadonlySet<unknown> = new Set([DENIED, NO_USER, BAD_TOKEN]);

/** Errors of ranges and of puts. */
const UNREADABLE: ReadonlySet<unknown> = new Set([COMPACTED, FUTURE]);
const UNWRITABLE: ReadonlySet<unknown> = new Set([
  "5 etcdserver: requested lease not found",
  "3 etcdserver: key not found",
]);

/** Refusals of Sagong for requests that etcd 3.4 accepts. */
const STRICTER: ReadonlySet<unknown> = new Set([DENIED, "3 etcdserver: invalid auth management"]);

/** Methods that refuse a user with one of etcd's internal error texts. */
const UNTRANSLATED: ReadonlySet<string> = new Set([
  MaintenanceService.methods.defragment.path,
  MaintenanceService.methods.hash.path,
  MaintenanceService.methods.hashKv.path,
  MaintenanceService.methods.snapshot.path,
]);

/** Sagong's errors for a lease that ended while it waited. */
const EXPIRED: Readonly<Record<Contest["service"], string>> = {
  lock: "2 mutex: session is expired",
  election: "2 election: not leader",
};

const KNOWN_BUGS: readonly KnownBug[] = [
  {
    name: "etcd 3.4 has no Downgrade and no AuthStatus",
    goneIn: 5,
    isMet: ({ theirs }) => String(theirs).startsWith("12 unknown method "),
  },
  {
    name: "etcd 3.4 has no hash at the compacted revision, which it can still read at",
    goneIn: 5,
    isMet: ({ step, ours, theirs }) =>
      step?.kind === "call" &&
      step.path === MaintenanceService.methods.hashKv.path &&
      typeof ours !== "string" &&
      String(theirs).endsWith("required revision has been compacted"),
  },
  {
    name: "etcd tells of a compacted revision the hash from before its compaction",
    goneIn: Number.POSITIVE_INFINITY,
    isMet: ({ step, ours, theirs, shift = 0 }) => {
      if (step?.kind !== "call" || step.path !== MaintenanceService.methods.hashKv.path) {
        return false;
      }
      const revision = (step.request as HashKVRequest).revision + shift;
      if (!isComposed(theirs) || Number(theirs["compactRevision"]) >= revision) return false;
      if (ours === COMPACTED) return true;
      return isDeepStrictEqual(ours, { ...theirs, compactRevision: revision });
    },
  },
  {
    name: "etcd takes a learner whose URLs are updated for a voter",
    goneIn: Number.POSITIVE_INFINITY,
    endsProgram: true,
    isMet: ({ step, ours, theirs }) => {
      if (step?.kind !== "call" || step.path !== ClusterService.methods.memberUpdate.path) {
        return false;
      }
      const { id } = step.request as MemberUpdateRequest;
      const parts = differingParts(ours, theirs);
      const [part] = parts;
      const member = membersOf(ours).findIndex((one) => one.id === id);
      return (
        parts.length === 1 &&
        part?.path === `answer.members.${member}.isLearner` &&
        part.ours === true
      );
    },
  },
  {
    name: "etcd refuses to remove its only member with the code of an unknown error",
    goneIn: Number.POSITIVE_INFINITY,
    isMet: ({ step, ours, theirs }) =>
      step?.kind === "call" &&
      step.path === ClusterService.methods.memberRemove.path &&
      String(ours).startsWith("9 ") &&
      theirs === String(ours).replace("9 ", "2 "),
  },
  {
    name: "etcd before 3.6 goes by the last of two alarms alone, and by neither when one has ended",
    goneIn: 6,
    endsProgram: true,
    isMet: ({ ours, theirs, alarms }) => {
      // Later differences may be a consequence of the first one.
      const [first] = differingParts(ours, theirs);
      const refusal = alarmThatRefused(first?.ours);
      const otherRefusal = alarmThatRefused(first?.theirs);
      return (
        refusal !== undefined &&
        alarms?.isOverlooked(refusal) === true &&
        (otherRefusal === undefined || !alarms.isOverlooked(otherRefusal))
      );
    },
  },
  {
    name: "etcd before 3.6 holds users to no rights while an alarm is on",
    goneIn: 6,
    endsProgram: true,
    isMet: ({ step, ours, theirs, alarms }) =>
      step?.kind === "call" &&
      (ours === DENIED || ours === NO_USER) &&
      theirs !== DENIED &&
      theirs !== NO_USER &&
      alarms?.isHeeded === true,
  },
  {
    // Sagong refuses such a caller before the request enters the log.
    name: "etcd reports its alarms to a writer without a login",
    goneIn: Number.POSITIVE_INFINITY,
    isMet: ({ ours, theirs }) => {
      // The end of a stream that observes a leader is a known bug of its own.
      const parts = differingParts(ours, theirs).filter(
        (part) => !(part.path === "answer.refusal" && part.ours === NO_USER && !part.theirs),
      );
      // Locks and elections pass the text on with another code.
      const isNoUser = (answer: unknown): boolean => String(answer).endsWith(NO_USER.slice(1));
      return (
        parts.length > 0 &&
        parts.every((part) => isNoUser(part.ours) && alarmThatRefused(part.theirs) !== undefined)
      );
    },
  },
  {
    // etcd deletes the key without the caller's login, and is refused.
    name: "etcd keeps a user in the queue who has given up waiting",
    goneIn: Number.POSITIVE_INFINITY,
    endsProgram: true,
    isMet: ({ step, ours, theirs }) =>
      step?.kind === "call" &&
      step.path === CONTEST_PATH &&
      isComposed(ours) &&
      isComposed(theirs) &&
      ours["ended"] === undefined &&
      theirs["ended"] === STAYS_QUEUED,
  },
  {
    name: "etcd that has no space left takes puts in a transaction within a transaction",
    goneIn: Number.POSITIVE_INFINITY,
    endsProgram: true,
    isMet: ({ step, ours, theirs }) => {
      if (step?.kind !== "call" || step.path !== KvService.methods.txn.path) return false;
      const { success, failure } = step.request as TxnRequest;
      return (
        alarmThatRefused(ours) === AlarmType.NOSPACE &&
        alarmThatRefused(theirs) === undefined &&
        [...success, ...failure].every(({ request }) => request?.kind !== "requestPut")
      );
    },
  },
  {
    name: "etcd before 3.6 refuses to cancel a downgrade that does not exist",
    goneIn: 6,
    isMet: ({ theirs }) => String(theirs).endsWith("no inflight downgrade job"),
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
  {
    name: "etcd gives who joins within a second of a removal, at the same URL, the id that is removed",
    goneIn: Number.POSITIVE_INFINITY,
    endsProgram: true,
    isMet: ({ step, theirs }) =>
      step?.kind === "call" &&
      step.path === ClusterService.methods.memberAdd.path &&
      theirs === "5 etcdserver: member not found",
  },
  {
    name: "etcd gives two who join at the same URLs within a second one id, and refuses the second for that",
    goneIn: Number.POSITIVE_INFINITY,
    isMet: ({ step, ours, theirs }) =>
      step?.kind === "call" &&
      step.path === ClusterService.methods.memberAdd.path &&
      ours === "9 etcdserver: Peer URLs already exists" &&
      theirs === "9 etcdserver: member ID already exist",
  },
  {
    name: "etcd shows all that follow a key to whom only that key is open (GHSA-xg4h-6gfc-h4m8)",
    goneIn: Number.POSITIVE_INFINITY,
    endsProgram: true,
    isMet: ({ step, ours }) =>
      step?.kind === "watch" &&
      String(step.request.rangeEnd) === "0" &&
      valueText(ours).includes("permission denied"),
  },
  {
    // The decision has no effect, because no key is in such a range. Sagong requires the permission
    // for the start of the range.
    name: "etcd allows a range that ends before it begins by how its tree of rights has grown",
    goneIn: Number.POSITIVE_INFINITY,
    endsProgram: true,
    isMet: ({ step, ours, theirs }) =>
      isDenied(ours) !== isDenied(theirs) && hasBackwardRange(step),
  },
  {
    // etcd looks only at the first permission with the same key.
    name: "etcd keeps the old permission for a range beside the new one",
    goneIn: Number.POSITIVE_INFINITY,
    endsProgram: true,
    isMet: ({ ours, theirs }) =>
      hasRangeTwice(theirs) &&
      !hasRangeTwice(ours) &&
      differingParts(ours, theirs).every(({ path }) => path.startsWith("answer.roles.")),
  },
  {
    name: "etcd reveals to a failed login that the user exists without a password",
    goneIn: Number.POSITIVE_INFINITY,
    isMet: ({ ours, theirs }) =>
      ours === "3 etcdserver: authentication failed, invalid user ID or password" &&
      theirs === "2 auth: authentication failed, password was given for no password user",
  },
  {
    name: "etcd before 3.6 tells no rights of the role root, which has all",
    goneIn: 6,
    isMet: ({ step }) =>
      step?.kind === "call" &&
      step.path === AuthService.methods.roleGet.path &&
      valueText(step.request) === '{role: "root"}',
  },
  {
    name: "etcd looks for the user without a name where nobody asks for it",
    goneIn: Number.POSITIVE_INFINITY,
    isMet: ({ step, ours }) =>
      step?.kind === "call" && step.path === AuthService.methods.userGet.path && ours === NO_USER,
  },
  {
    name: "etcd answers an empty transaction without asking who it is from",
    goneIn: Number.POSITIVE_INFINITY,
    isMet: ({ step, ours }) =>
      step?.kind === "call" && step.path === KvService.methods.txn.path && ours === NO_USER,
  },
  {
    name: "etcd before 3.6 refuses hashes, snapshots and defragmentation with the code of an unknown error",
    goneIn: 6,
    isMet: ({ step, ours, theirs }) =>
      step?.kind === "call" &&
      UNTRANSLATED.has(step.path) &&
      /^\d+ etcdserver: /.test(String(ours)) &&
      theirs === String(ours).replace(/^\d+ etcdserver: /, "2 auth: "),
  },
  {
    name: "etcd before 3.7 tells its status only to who has the role root",
    goneIn: 7,
    isMet: ({ step, ours, theirs }) =>
      step?.kind === "call" &&
      step.path === MaintenanceService.methods.status.path &&
      typeof ours !== "string" &&
      theirs === DENIED,
  },
  {
    // Sagong follows the release that it reports, 3.6.0. docs/store/security.md gives the reason.
    name: "etcd since 3.6.9 lists its members only after a login",
    goneIn: Number.POSITIVE_INFINITY,
    // The program has learnt the ids of our members, but not those of etcd's.
    endsProgram: true,
    isMet: ({ step, ours, theirs }) =>
      step?.kind === "call" &&
      step.path === ClusterService.methods.memberList.path &&
      typeof ours !== "string" &&
      (theirs === NO_USER || theirs === BAD_TOKEN),
  },
  {
    name: "etcd looks at the URLs of a member before it asks who brings it",
    goneIn: Number.POSITIVE_INFINITY,
    isMet: ({ step, ours, theirs }) =>
      step?.kind === "call" &&
      step.path === ClusterService.methods.memberAdd.path &&
      NOT_ADMITTED.has(ours) &&
      theirs === "3 etcdserver: given member URLs are invalid",
  },
  {
    name: "etcd ends the stream of who may not see a leader as if all were told",
    goneIn: Number.POSITIVE_INFINITY,
    isMet: ({ step, ours, theirs }) => {
      if (step?.kind !== "call" || step.path !== ElectionService.methods.observe.path) return false;
      const parts = differingParts(ours, theirs);
      const [part] = parts;
      return (
        parts.length === 1 &&
        part?.path === "answer.refusal" &&
        part.theirs === undefined &&
        NOT_ADMITTED.has(part.ours)
      );
    },
  },
  {
    name: "etcd 3.4 takes a watch from a negative revision",
    goneIn: 5,
    endsProgram: true,
    isMet: ({ step }) => step?.kind === "watch" && step.request.startRevision < 0,
  },
  {
    name: "etcd 3.4 takes what is refused since: compactions by users, permissions without a key",
    goneIn: 5,
    endsProgram: true,
    isMet: ({ ours }) => STRICTER.has(ours),
  },
  {
    // etcd starts the watch before it notes `prev_kv`. Only a busy machine shows this.
    name: "etcd sends the first events of a new watch without their previous pairs",
    goneIn: Number.POSITIVE_INFINITY,
    isMet: ({ ours, theirs }) => lacksAllPreviousPairs(ours, theirs),
  },
  {
    name: "a watch from the compacted revision misses a put that the same transaction has deleted",
    goneIn: Number.POSITIVE_INFINITY,
    isMet: ({ ours, theirs }) => lacksOldest(ours, theirs, isUndonePut),
  },
  {
    name: "a watch from the compacted revision misses a deletion (its issues 18089, 19179)",
    goneIn: 5,
    isMet: ({ ours, theirs }) =>
      lacksOldest(ours, theirs, (event, all) => isDeletion(event) || isUndonePut(event, all)),
  },
];

/** `minor` is the original's minor release, for example 4 for 3.4.23. */
export function knownBugOf(minor: number, answered: Answered): string | undefined {
  return KNOWN_BUGS.find((bug) => minor < bug.goneIn && bug.isMet(answered))?.name;
}

/** Whether a program must end after the known bug with this name. */
export function endsProgram(name: string): boolean {
  return KNOWN_BUGS.some((bug) => bug.name === name && bug.endsProgram);
}

/** The alarm that caused a refusal; undefined for other answers and refusals. */
function alarmThatRefused(
  answer: unknown,
): typeof AlarmType.CORRUPT | typeof AlarmType.NOSPACE | undefined {
  if (typeof answer !== "string") return undefined;
  if (answer.endsWith("corrupt cluster")) return AlarmType.CORRUPT;
  return answer.endsWith("database space exceeded") ? AlarmType.NOSPACE : undefined;
}

function membersOf(answer: unknown): readonly Member[] {
  if (typeof answer !== "object" || answer === null || !("members" in answer)) return [];
  return answer.members as readonly Member[];
}

/** Whether a role in a readable state has two permissions for one range. */
function hasRangeTwice(state: unknown): boolean {
  if (!isComposed(state) || !isComposed(state["roles"])) return false;
  return Object.values(state["roles"]).some((role) => {
    const { perm } = role as { readonly perm: readonly string[] };
    return new Set(perm.map((text) => text.slice(0, text.lastIndexOf(":")))).size < perm.length;
  });
}

/** Whether two readable states differ only in that etcd's events have no previous pairs at all. */
function lacksAllPreviousPairs(ours: unknown, theirs: unknown): boolean {
  if (!isComposed(ours) || !Array.isArray(ours["events"])) return false;
  const state = ours as unknown as ReadableState;
  // The events of the compacted revision must not have one.
  const isRight = state.events.every(
    ({ kv, prevKv }) => kv.modRevision > state.compactRevision || !prevKv,
  );
  const events = state.events.map((event) => ({ ...event, prevKv: undefined }));
  return isRight && differingParts({ ...state, events }, theirs).length === 0;
}

function isDenied(answer: unknown): boolean {
  return valueText(answer).includes("permission denied");
}

/** Searches the whole value, because transactions contain several ranges. */
function hasBackwardRange(value: unknown): boolean {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return false;
  if ("key" in value && "rangeEnd" in value) {
    const { key, rangeEnd } = value;
    if (!(key instanceof Uint8Array) || !(rangeEnd instanceof Uint8Array)) return false;
    const isOpen = rangeEnd.length === 1 && rangeEnd[0] === 0;
    if (rangeEnd.length > 0 && !isOpen) return compareBytes(key, rangeEnd) >= 0;
  }
  return Object.values(value).some(hasBackwardRange);
}

/**
 * Whether all watches sent the same events, except for some in the first revision that each of them
 * reported. `mayBeLost` also gets all events of the watch.
 */
function lacksOldest(
  ours: unknown,
  theirs: unknown,
  mayBeLost: (event: unknown, all: readonly unknown[]) => boolean,
): boolean {
  if (isDeepStrictEqual(ours, theirs)) return true;
  if (typeof ours !== "object" || typeof theirs !== "object" || !ours || !theirs) return false;
  if (Array.isArray(ours) && Array.isArray(theirs) && ours.length > theirs.length) {
    const revision = pairOf(ours[0])?.["modRevision"];
    const isLost = (event: unknown): boolean =>
      revision !== undefined &&
      pairOf(event)?.["modRevision"] === revision &&
      mayBeLost(event, ours) &&
      !theirs.some((one) => isDeepStrictEqual(one, event));
    return isDeepStrictEqual(
      ours.filter((event) => !isLost(event)),
      theirs,
    );
  }
  const wanted = new Map(Object.entries(theirs));
  const fields = Object.entries(ours);
  return (
    fields.length === wanted.size &&
    fields.every(([name, field]) => lacksOldest(field, wanted.get(name), mayBeLost))
  );
}

function isDeletion(event: unknown): boolean {
  return isComposed(event) && event["type"] === EventType.DELETE;
}

/** Whether a put's own revision deletes its key. A watch that filters deletions cannot tell. */
function isUndonePut(event: unknown, all: readonly unknown[]): boolean {
  const deletions = all.filter(isDeletion).map(pairOf);
  const { key, modRevision } = pairOf(event) ?? {};
  const isUndone = deletions.some(
    (kv) => kv?.["key"] === key && kv?.["modRevision"] === modRevision,
  );
  return !isDeletion(event) && (isUndone || deletions.length === 0);
}

function pairOf(event: unknown): Readonly<Record<string, unknown>> | undefined {
  const kv = isComposed(event) ? event["kv"] : undefined;
  return isComposed(kv) ? kv : undefined;
}
