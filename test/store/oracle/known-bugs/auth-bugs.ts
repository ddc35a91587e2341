/** Known bugs of etcd in users and permissions. */
import { compareBytes } from "@sagong/base";
import {
  AuthService,
  ClusterService,
  ElectionService,
  KvService,
  MaintenanceService,
} from "@sagong/kv/testing";
import { differingParts, isObjectOrArray, valueText } from "../step.ts";
import { type KnownBug, DENIED, NO_USER } from "./known-bug.ts";

const BAD_TOKEN = "16 etcdserver: invalid auth token";

/** Refusals because of the caller. */
const NOT_ADMITTED: ReadonlySet<unknown> = new Set([DENIED, NO_USER, BAD_TOKEN]);

/** Refusals of Sagong for requests that etcd 3.4 accepts. */
const STRICTER: ReadonlySet<unknown> = new Set([DENIED, "3 etcdserver: invalid auth management"]);

/** Methods that refuse a user with one of etcd's internal error texts. */
const UNTRANSLATED: ReadonlySet<string> = new Set([
  MaintenanceService.methods.defragment.path,
  MaintenanceService.methods.hash.path,
  MaintenanceService.methods.hashKv.path,
  MaintenanceService.methods.snapshot.path,
]);

export const AUTH_BUGS: readonly KnownBug[] = [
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
      hasDuplicateRange(theirs) &&
      !hasDuplicateRange(ours) &&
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
    name: "etcd before 3.7 answers AuthStatus only for the role root",
    goneIn: 7,
    isMet: ({ step, ours, theirs }) =>
      step?.kind === "call" &&
      step.path === AuthService.methods.authStatus.path &&
      typeof ours !== "string" &&
      NOT_ADMITTED.has(theirs),
  },
  {
    // Sagong follows the release that it reports, 3.6.0. docs/store/security.md gives the reason.
    name: "etcd since 3.6.9 lists its members only after a login",
    goneIn: Number.POSITIVE_INFINITY,
    // The program has learnt our members' ids, but not the ids of etcd's members.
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
    name: "etcd 3.4 takes what is refused since: compactions by users, permissions without a key",
    goneIn: 5,
    endsProgram: true,
    isMet: ({ ours }) => STRICTER.has(ours),
  },
];

/** Whether a role in a readable state has two permissions for one range. */
function hasDuplicateRange(state: unknown): boolean {
  if (!isObjectOrArray(state) || !isObjectOrArray(state["roles"])) return false;
  return Object.values(state["roles"]).some((role) => {
    const { perm } = role as { readonly perm: readonly string[] };
    return new Set(perm.map((text) => text.slice(0, text.lastIndexOf(":")))).size < perm.length;
  });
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
