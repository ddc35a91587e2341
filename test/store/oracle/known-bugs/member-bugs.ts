/** Known bugs of etcd in changes of members. */
import { ClusterService, type Member, type MemberUpdateRequest } from "@sagong/kv/testing";
import { differingParts } from "../step.ts";
import type { KnownBug } from "./known-bug.ts";

export const MEMBER_BUGS: readonly KnownBug[] = [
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
];

function membersOf(answer: unknown): readonly Member[] {
  if (typeof answer !== "object" || answer === null || !("members" in answer)) return [];
  return answer.members as readonly Member[];
}
