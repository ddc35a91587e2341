/**
 * Simulates an operator who replaces a member: removes it, and adds a new one at its URL. Uses the
 * store's own calls and retries them, because calls are lost and refused during other faults. Each
 * step first reads the list of members, because a call without an answer may have succeeded.
 */
import { ClusterService } from "@sagong/kv/testing";
import type { Channel } from "@sagong/rpc";
import type { SimulatedMember } from "../member/simulated-member.ts";
import type { World } from "../world/world.ts";

export interface ReplaceMemberOptions {
  readonly member: SimulatedMember;
  readonly others: readonly SimulatedMember[];
  readonly world: World;
  /** Whether the new member is a learner first, and gets its vote later. */
  readonly learnsFirst: boolean;
  /**
   * Whether another member is gone permanently. In that case no member can be added, and a member
   * can be removed only if the rest keep a majority. Must not become true until all calls are
   * answered, so that a refused call is not executed later.
   */
  readonly isHopeless: () => boolean;
  /** Called after the removal. The new member is added when this resolves. */
  readonly onRemoved: () => Promise<void>;
  readonly onAdded: () => void;
}

interface KnownMember {
  readonly id: bigint;
  readonly isLearner: boolean;
}

const CLIENT = "operator";
const OPTIONS = { timeoutMs: 8_000 } as const;
const PAUSE_MS = 500;

/**
 * Resolves when the new member is added and has a vote, or when `isHopeless` returns true. In the
 * second case, the old member may not have been removed, and `onRemoved` is not called. Never
 * rejects.
 */
export async function replaceMember(replacement: ReplaceMemberOptions): Promise<void> {
  const { member, learnsFirst } = replacement;
  const { memberAdd, memberPromote, memberRemove } = ClusterService.methods;
  const { nodeId: formerId } = member;
  const peerUrls = [peerUrlOf(member)];
  const isRemoved = await retryOnOtherMembers(replacement, async (channel) => {
    const known = await findMemberByUrls(channel, peerUrls, { linearizable: true });
    if (known) await channel.unary(memberRemove, { id: known.id }, OPTIONS);
    return !known;
  });
  if (!isRemoved) return;
  await replacement.onRemoved();
  await retryOnOtherMembers(replacement, async (channel) => {
    // In a group of two, a majority needs the new member, which is not running yet. Linearizable
    // reads are therefore impossible.
    const known = await findMemberByUrls(channel, peerUrls, { linearizable: false });
    if (known) return known.id !== formerId;
    await channel.unary(memberAdd, { peerUrls, isLearner: learnsFirst }, OPTIONS);
    return false;
  });
  replacement.onAdded();
  await retryOnOtherMembers(replacement, async (channel) => {
    const known = await findMemberByUrls(channel, peerUrls, { linearizable: true });
    if (known?.isLearner) await channel.unary(memberPromote, { id: known.id }, OPTIONS);
    return known?.isLearner === false;
  });
}

/** Requests a no-op update of the member, and ignores the result. */
export async function updateMember(
  member: SimulatedMember,
  options: { readonly timeoutMs: number },
): Promise<void> {
  const channel = member.channel(CLIENT);
  const request = { id: member.nodeId, peerUrls: [peerUrlOf(member)] };
  try {
    await channel.unary(ClusterService.methods.memberUpdate, request, options);
  } catch {
    // The call was refused or lost. Nothing depends on its result.
  } finally {
    await channel.close();
  }
}

function peerUrlOf({ name }: SimulatedMember): string {
  return `http://${name}:2380`;
}

/** Finds the member at these URLs. */
async function findMemberByUrls(
  channel: Channel,
  peerUrls: readonly string[],
  request: { readonly linearizable: boolean },
): Promise<KnownMember | undefined> {
  const { memberList } = ClusterService.methods;
  const { members } = await channel.unary(memberList, request, OPTIONS);
  return members.find((one) => one.peerUrls.join() === peerUrls.join());
}

/** Calls `step` on the other members, one after the other, until it succeeds. Returns whether it did. */
async function retryOnOtherMembers(
  { others, world, isHopeless }: ReplaceMemberOptions,
  step: (channel: Channel) => Promise<boolean>,
): Promise<boolean> {
  for (let i = 0; !isHopeless(); i++) {
    const channel = others[i % others.length]?.channel(CLIENT);
    try {
      if (channel && (await step(channel))) return true;
    } catch {
      // The call was refused or lost. The next attempt will show whether it took effect.
    } finally {
      await channel?.close();
    }
    await new Promise<void>((resolve) => void world.after(PAUSE_MS, resolve));
  }
  return false;
}
