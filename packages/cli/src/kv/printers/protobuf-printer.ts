/**
 * `-w protobuf`: the encoded responses without separators. For leases, etcdctl writes only the
 * header; this printer writes the whole message, which is more useful.
 */
import {
  AlarmResponse,
  AuthRoleGetResponse,
  AuthRoleListResponse,
  AuthStatusResponse,
  AuthUserGetResponse,
  AuthUserListResponse,
  DeleteRangeResponse,
  DowngradeResponse,
  LeaseGrantResponse,
  LeaseKeepAliveResponse,
  LeaseLeasesResponse,
  LeaseRevokeResponse,
  LeaseTimeToLiveResponse,
  MemberAddResponse,
  MemberListResponse,
  PutResponse,
  RangeResponse,
  TxnResponse,
  WatchResponse,
} from "@sagong/kv/client";
import type { Printer } from "./results.ts";

export const PROTOBUF_PRINTER: Printer = {
  get: ({ response }) => [RangeResponse.encode(response)],
  put: (response) => [PutResponse.encode(response)],
  del: (response) => [DeleteRangeResponse.encode(response)],
  txn: (response) => [TxnResponse.encode(response)],
  watch: ({ header, events, compactRevision = 0 }) => [
    WatchResponse.encode(
      WatchResponse.create({ header, events, compactRevision, canceled: compactRevision > 0 }),
    ),
  ],
  "lease grant": (response) => [LeaseGrantResponse.encode(response)],
  "lease revoke": ({ response }) => [LeaseRevokeResponse.encode(response)],
  "lease timetolive": ({ response }) => [LeaseTimeToLiveResponse.encode(response)],
  "lease list": (response) => [LeaseLeasesResponse.encode(response)],
  "lease keep-alive": (response) => [LeaseKeepAliveResponse.encode(response)],
  "member list": (response) => [MemberListResponse.encode(response)],
  // Changes that return only the current members use the same message as a member list.
  "member change": ({ response: { header, member, members } }) =>
    member
      ? [MemberAddResponse.encode({ header, member, members })]
      : [MemberListResponse.encode({ header, members })],
  // All responses with only a header have the same encoding.
  done: ({ response: { header } }) => [LeaseRevokeResponse.encode({ header })],
  alarms: (response) => [AlarmResponse.encode(response)],
  "auth status": (response) => [AuthStatusResponse.encode(response)],
  "user get": ({ response }) => [AuthUserGetResponse.encode(response)],
  "user list": (response) => [AuthUserListResponse.encode(response)],
  "role get": ({ response }) => [AuthRoleGetResponse.encode(response)],
  "role list": (response) => [AuthRoleListResponse.encode(response)],
  downgrade: ({ response }) => [DowngradeResponse.encode(response)],
};
