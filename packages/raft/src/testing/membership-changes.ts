/**
 * Membership changes in a simulated group. Members are added (as voters or learners), promoted or
 * removed, one at a time. The group may shrink to a single member. Any member that believes it is
 * the leader makes these changes.
 */
import { randomBelow } from "@sagong/base";
import type { MemberChange } from "../core/configuration-change.ts";
import { ProposalRefusedError } from "../core/errors.ts";
import type { RawNode } from "../core/raw-node.ts";
import type { NodeId } from "../core/types.ts";
import { pick } from "./pick.ts";
import type { SimulatedGroup, SimulatedMember } from "./simulated-member.ts";

/** Maximum number of members beyond the original group size. */
const ADDED_MAX = 2;
/** Average number of steps until a removed member is told that it may leave. */
const STEPS_A_PARTING = 20;

/**
 * Lets a leader propose a change. Returns the id of the added member, if any. No member is removed
 * while another has lost its disk, because the remaining members might be too few to elect a
 * leader.
 */
export function changeMembers({ random, members, past }: SimulatedGroup): NodeId | undefined {
  const leading = members.filter(({ node }) => node?.raft.role === "leader");
  const node = leading.length > 0 ? pick(random, leading).node : undefined;
  if (!node) return undefined;
  const { voters, learners } = node.raft.configuration;
  const newId = BigInt(members.length + 1);
  const mayAdd = voters.length + learners.length < past.founders.voters.length + ADDED_MAX;
  const mayRemove = voters.length > 1 && !members.some(({ isImpaired }) => isImpaired);
  const changes: readonly MemberChange[] = [
    ...(mayAdd ? [{ kind: "add-voter", id: newId } as const] : []),
    ...(mayAdd ? [{ kind: "add-learner", id: newId } as const] : []),
    ...learners.map((id) => ({ kind: "promote", id }) as const),
    ...(mayRemove ? [{ kind: "remove", id: pick(random, voters) } as const] : []),
  ];
  if (changes.length === 0) return undefined;
  const change = pick(random, changes);
  return propose(node, change) && change.id === newId ? newId : undefined;
}

/**
 * Whether the member was removed and now stops for good, as in the store
 * (kv/src/cluster/membership-follower.ts). After a removal, the leader proposes a no-op membership
 * change. A removed member stops when it meets a member that has applied the no-op change.
 */
export function isLeaving(
  { random, members, past }: SimulatedGroup,
  { id, applied }: SimulatedMember,
  node: RawNode,
): boolean {
  const { configuration, role } = node.raft;
  const voter = configuration.voters[0];
  if (voter === undefined || randomBelow(random, STEPS_A_PARTING) > 0) return false;
  if (role === "leader") {
    const [before, last] = past.all(applied).slice(-2);
    const isKnown = !last || !before || before.voters.every((one) => last.voters.includes(one));
    if (!isKnown) propose(node, { kind: "update", id: voter });
    return false;
  }
  if (configuration.has(id)) return false;
  return members.some((other) => other.node && past.hasChangeAfterRemoval(other.applied, id));
}

/** Proposes a membership change. Returns false if it is refused. */
function propose(node: RawNode, change: MemberChange): boolean {
  try {
    node.proposeChange(change, new Uint8Array(0));
    return true;
  } catch (error) {
    if (!(error instanceof ProposalRefusedError)) throw error;
    return false;
  }
}
