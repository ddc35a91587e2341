/**
 * Steps that add, update, promote and remove members. New members are learners that never start,
 * because a voter that does not start would take the majority away from the only real member. An
 * update without URLs is excluded, because it crashes etcd.
 */
import { ClusterService, type Member } from "@sagong/kv/testing";
import type { MethodDescriptor } from "@sagong/rpc";
import * as fc from "fast-check";
import type { Arbitrary } from "fast-check";
import { type IdTranslator, PEERS } from "./names.ts";
import type { CallStep } from "./step.ts";

const cluster = ClusterService.methods;
const someUrls = fc.constantFrom<readonly string[]>([PEERS[0]], [PEERS[1]], [...PEERS]);
const anyUrls = fc.oneof(
  { weight: 3, arbitrary: someUrls },
  { weight: 1, arbitrary: fc.constantFrom<readonly string[]>([], ["nonsense"]) },
);
/** Mostly ids that the server has generated. */
const aMember = fc.constantFrom(201n, 201n, 202n, 202n, 203n, 1n, 0n);

export const aMemberStep: Arbitrary<CallStep> = fc.oneof(
  {
    weight: 3,
    arbitrary: anyUrls.map((peerUrls) =>
      memberStep(cluster.memberAdd, { peerUrls, isLearner: true }),
    ),
  },
  { weight: 2, arbitrary: aMember.map((id) => memberStep(cluster.memberRemove, { id })) },
  {
    weight: 2,
    arbitrary: fc
      .record({ id: aMember, peerUrls: someUrls })
      .map((fields) => memberStep(cluster.memberUpdate, fields)),
  },
  { weight: 2, arbitrary: aMember.map((id) => memberStep(cluster.memberPromote, { id })) },
  {
    weight: 3,
    arbitrary: fc.boolean().map((linearizable) => memberStep(cluster.memberList, { linearizable })),
  },
);

function memberStep<Request, Response extends { readonly members: readonly Member[] }>(
  method: MethodDescriptor<Request, Response, "unary">,
  fields: Partial<Request>,
): CallStep {
  const request = method.request.create(fields);
  return {
    kind: "call",
    path: method.path,
    request,
    send: async (channel, names, options) => {
      const response = await channel.unary(method, names.toServer(request), options);
      return { ...response, members: sortMembers(response.members, names) };
    },
  };
}

/**
 * Sorts members by URL, because servers sort them by their generated ids. A member's name is
 * omitted if it only shows that the member has started.
 */
function sortMembers(members: readonly Member[], names: IdTranslator): readonly unknown[] {
  const places = members.map(({ name, ...member }) => ({
    place: JSON.stringify(names.fromServer({ peerUrls: member.peerUrls })),
    member: { ...member, isStarted: name !== "" },
  }));
  return places.toSorted((a, b) => (a.place < b.place ? -1 : 1)).map(({ member }) => member);
}
