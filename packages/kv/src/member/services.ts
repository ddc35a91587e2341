/**
 * etcd's unary services and its Lease service, which also streams renewals. Each method delegates
 * to the member, which makes all decisions and returns the whole response. Refusals are
 * `StoreError`s.
 */
import { implement, type ServiceImplementation } from "@sagong/rpc";
import {
  AuthService,
  ClusterService,
  KvService,
  LeaseService,
  MaintenanceService,
} from "../gen/rpc.ts";
import { streamRenewals } from "../rpc/lease-renewals.ts";
import type { AuthRequests } from "./auth-requests.ts";
import type { MaintenanceRequests } from "./maintenance-requests.ts";
import type { KvRequests } from "./kv-requests.ts";
import type { LeaseRequests } from "./lease-requests.ts";

/** Creates the gRPC service etcdserverpb.KV. */
export function createKvService(kv: KvRequests): ServiceImplementation {
  return implement(KvService, {
    range: (request, call) => kv.range(request, call),
    rangeStream: (request, call) => kv.rangeStream(request, call),
    put: (request, call) => kv.put(request, call),
    deleteRange: (request, call) => kv.deleteRange(request, call),
    txn: (request, call) => kv.txn(request, call),
    compact: (request, call) => kv.compact(request, call),
  });
}

/** Creates the gRPC service etcdserverpb.Lease. */
export function createLeaseService(lease: LeaseRequests): ServiceImplementation {
  return implement(LeaseService, {
    leaseGrant: (request, call) => lease.grant(request, call),
    leaseRevoke: (request, call) => lease.revoke(request, call),
    leaseKeepAlive: (requests, call) =>
      streamRenewals(requests, (request) => lease.keepAlive(request, call)),
    leaseTimeToLive: (request, call) => lease.timeToLive(request, call),
    leaseLeases: (_request, call) => lease.leases(call),
  });
}

/** etcdserverpb.Cluster, for clients. Also served on the peer port, for members that are not the leader. */
export function createClusterService(cluster: MaintenanceRequests): ServiceImplementation {
  return implement(ClusterService, {
    memberAdd: (request) => cluster.memberAdd(request),
    memberRemove: (request) => cluster.memberRemove(request),
    memberUpdate: (request) => cluster.memberUpdate(request),
    memberPromote: (request) => cluster.memberPromote(request),
    memberList: (request) => cluster.memberList(request),
  });
}

/** Creates the gRPC service etcdserverpb.Maintenance. */
export function createMaintenanceService(maintenance: MaintenanceRequests): ServiceImplementation {
  return implement(MaintenanceService, {
    alarm: (request, call) => maintenance.alarm(request, call),
    downgrade: (request, call) => maintenance.downgrade(request, call),
    status: () => maintenance.status(),
    defragment: () => maintenance.defragment(),
    hash: (_request, call) => maintenance.hash(call),
    hashKv: (request, call) => maintenance.hashKv(request, call),
    snapshot: (_request, call) => maintenance.snapshot(call.signal),
    moveLeader: (request) => maintenance.moveLeader(request),
  });
}

/** Creates the gRPC service etcdserverpb.Auth. */
export function createAuthService(auth: AuthRequests): ServiceImplementation {
  return implement(AuthService, {
    authenticate: (request) => auth.authenticate(request),
    authStatus: () => auth.status(),
    userGet: ({ name }, call) => auth.user(name, call),
    userList: () => auth.users(),
    roleGet: ({ role }, call) => auth.role(role, call),
    roleList: () => auth.roles(),
    authEnable: (value, call) => auth.change({ kind: "enable", value }, call),
    authDisable: (value, call) => auth.change({ kind: "disable", value }, call),
    userAdd: (value, call) => auth.change({ kind: "userAdd", value }, call),
    userDelete: (value, call) => auth.change({ kind: "userDelete", value }, call),
    userChangePassword: (value, call) => auth.change({ kind: "userChangePassword", value }, call),
    userGrantRole: (value, call) => auth.change({ kind: "userGrantRole", value }, call),
    userRevokeRole: (value, call) => auth.change({ kind: "userRevokeRole", value }, call),
    roleAdd: (value, call) => auth.change({ kind: "roleAdd", value }, call),
    roleDelete: (value, call) => auth.change({ kind: "roleDelete", value }, call),
    roleGrantPermission: (value, call) => auth.change({ kind: "roleGrantPermission", value }, call),
    roleRevokePermission: (value, call) =>
      auth.change({ kind: "roleRevokePermission", value }, call),
  });
}
