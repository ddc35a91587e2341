/**
 * Removes the alarms and members of a program, so that the next program finds the server in its
 * initial state.
 */
import {
  AlarmAction,
  AlarmRequest,
  ClusterService,
  MaintenanceService,
  type Member,
  MemberListRequest,
  MemberRemoveRequest,
  MemberUpdateRequest,
} from "@sagong/kv/testing";
import type { CallOptions, Channel } from "@sagong/rpc";

export async function disarmAlarms(channel: Channel, options: CallOptions): Promise<void> {
  const { alarm } = MaintenanceService.methods;
  const { alarms } = await channel.unary(alarm, AlarmRequest.create(), options);
  for (const { memberId, alarm: type } of alarms) {
    const end = { action: AlarmAction.DEACTIVATE, memberId, alarm: type };
    await channel.unary(alarm, AlarmRequest.create(end), options);
  }
}

/** The only member before a program runs. */
export async function getOnlyMember(channel: Channel, options: CallOptions): Promise<Member> {
  const { memberList } = ClusterService.methods;
  const { members } = await channel.unary(memberList, MemberListRequest.create(), options);
  const [member] = members;
  if (!member || members.length > 1) {
    throw new Error(`The server has ${members.length} members, expected 1`);
  }
  return member;
}

/** Removes all members except `only`, and restores its URLs. */
export async function restoreMembers(
  channel: Channel,
  only: Member,
  options: CallOptions,
): Promise<void> {
  const { memberList, memberRemove, memberUpdate } = ClusterService.methods;
  const { members } = await channel.unary(memberList, MemberListRequest.create(), options);
  for (const { id, peerUrls } of members) {
    if (id !== only.id) {
      await channel.unary(memberRemove, MemberRemoveRequest.create({ id }), options);
    } else if (String(peerUrls) !== String(only.peerUrls)) {
      const request = MemberUpdateRequest.create({ id, peerUrls: only.peerUrls });
      await channel.unary(memberUpdate, request, options);
    }
  }
}
