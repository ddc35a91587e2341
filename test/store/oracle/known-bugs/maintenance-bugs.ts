/** Known bugs of etcd in hashes, downgrades and missing methods. */
import { type HashKVRequest, MaintenanceService } from "@sagong/kv/testing";
import { isDeepStrictEqual } from "node:util";
import { differingParts, isObjectOrArray } from "../step.ts";
import { type KnownBug, COMPACTED } from "./known-bug.ts";

export const MAINTENANCE_BUGS: readonly KnownBug[] = [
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
      if (!isObjectOrArray(theirs) || Number(theirs["compactRevision"]) >= revision) return false;
      if (ours === COMPACTED) return true;
      return isDeepStrictEqual(ours, { ...theirs, compactRevision: revision });
    },
  },
  {
    name: "etcd before 3.6 refuses to cancel a downgrade that does not exist",
    goneIn: 6,
    isMet: ({ theirs }) => String(theirs).endsWith("no inflight downgrade job"),
  },
  {
    // This is no mistake. Sagong reports the release 3.6.0.
    name: "etcd since 3.7 answers a downgrade with its own version",
    beginsIn: 7,
    goneIn: Number.POSITIVE_INFINITY,
    isMet: ({ step, ours, theirs }) =>
      step?.kind === "call" &&
      step.path === MaintenanceService.methods.downgrade.path &&
      differingParts(ours, theirs).every(({ path }) => path === "answer.version"),
  },
];
