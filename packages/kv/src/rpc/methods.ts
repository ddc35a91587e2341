/**
 * The access rules for each method of etcd's services. A method without a row does not compile, and
 * a service without a table does not start. A new method is therefore unavailable until it has
 * rules. A method that writes to the log uses the rules of its request type.
 */
import type { ServiceDescriptor } from "@sagong/rpc";
import { REQUEST_TYPES } from "../apply/request-types.ts";
import { isSerializableTxn } from "../apply/txn.ts";
import type { MethodAccess, RequiredAccess, SpecialMember } from "../auth/method-access.ts";
import { ElectionService } from "../gen/election.ts";
import { LockService } from "../gen/lock.ts";
import {
  AuthService,
  ClusterService,
  KvService,
  LeaseService,
  MaintenanceService,
  type RangeRequest,
  WatchService,
} from "../gen/rpc.ts";
import { FollowService } from "../gen/follow.ts";
import { MonitorService } from "../gen/monitor.ts";

const { put, deleteRange, txn, compact, leaseGrant, leaseRevoke } = REQUEST_TYPES;
const { alarm, downgrade, auth } = REQUEST_TYPES;

/** By the path of the method. */
export const METHODS: ReadonlyMap<string, MethodAccess> = new Map([
  ...methodAccessEntries(KvService, {
    // A learner answers only serializable ranges (guard-methods.ts).
    range: withLocalCheck(openToAll("per-request", "learner"), isSerializable),
    rangeStream: withLocalCheck(openToAll("per-request"), isSerializable),
    put: put.method,
    deleteRange: deleteRange.method,
    txn: withLocalCheck(txn.method, isSerializableTxn),
    compact: compact.method,
  }),
  // A rejected watch gets an error response, and the stream continues. The stream itself waits
  // until the member has caught up (watch-service.ts).
  ...methodAccessEntries(WatchService, { watch: openToAll("per-request") }),
  ...methodAccessEntries(LeaseService, {
    leaseGrant: leaseGrant.method,
    leaseRevoke: leaseRevoke.method,
    leaseKeepAlive: openToAll("per-request"),
    leaseTimeToLive: openToAll("per-request"),
    leaseLeases: openToAll("per-request"),
  }),
  ...methodAccessEntries(ClusterService, {
    memberAdd: needsGuardedAccess("root"),
    memberRemove: needsGuardedAccess("root"),
    memberUpdate: needsGuardedAccess("root"),
    // Needs no login, as in the etcd release that the store reports (`ETCD_API_VERSION`). Patroni
    // lists the members before it logs in. etcd requires a login since 3.6.9 (CVE-2026-33413).
    memberList: openToAll("none", "damaged member"),
    memberPromote: needsGuardedAccess("root"),
  }),
  // The open methods return sizes, revisions, hashes and alarms, but no keys. `defragment` does
  // nothing. All of them need a login (CVE-2026-33413).
  ...methodAccessEntries(MaintenanceService, {
    alarm: alarm.method,
    status: openToAll("user", "learner", "damaged member"),
    defragment: openToAll("root"),
    hash: withLocalCheck(openToAll("root")),
    hashKv: withLocalCheck(openToAll("root")),
    snapshot: withLocalCheck(needsGuardedAccess("root", "learner")),
    moveLeader: needsGuardedAccess("root"), // Each transfer holds up all writes.
    downgrade: downgrade.method,
  }),
  ...methodAccessEntries(AuthService, {
    authEnable: auth.method,
    authDisable: auth.method,
    authStatus: needsGuardedAccess("none"), // A client asks this to learn whether it must log in.
    authenticate: openToAll("none"), // Receives a password and returns no keys.
    userAdd: auth.method,
    userGet: needsGuardedAccess("per-request"), // Every user may read their own user and roles.
    userList: needsGuardedAccess("root"),
    userDelete: auth.method,
    userChangePassword: auth.method,
    userGrantRole: auth.method,
    userRevokeRole: auth.method,
    roleAdd: auth.method,
    roleGet: needsGuardedAccess("per-request"),
    roleList: needsGuardedAccess("root"),
    roleDelete: auth.method,
    roleGrantPermission: auth.method,
    roleRevokePermission: auth.method,
  }),
  ...methodAccessEntries(FollowService, {
    status: needsGuardedAccess("root"),
    compare: needsGuardedAccess("root"),
    fence: needsGuardedAccess("root"),
    unfence: needsGuardedAccess("root"),
    promote: needsGuardedAccess("root"),
  }),
  ...methodAccessEntries(MonitorService, {
    reportBackup: needsGuardedAccess("root"), // Like a snapshot.
    inspect: openToAll("user", "learner", "damaged member"), // Like the status.
  }),
  // These services write and read their keys in the caller's name.
  ...methodAccessEntries(LockService, {
    lock: openToAll("per-request"),
    unlock: openToAll("per-request"),
  }),
  ...methodAccessEntries(ElectionService, {
    campaign: openToAll("per-request"),
    proclaim: openToAll("per-request"),
    leader: openToAll("per-request"),
    observe: openToAll("per-request"),
    resign: openToAll("per-request"),
  }),
]);

/**
 * Defines a method that also serves callers without access to guarded keys. The handler must hide
 * those keys and their leases, or reject the request (apply/guarded-keys.ts).
 */
function openToAll(needs: RequiredAccess, ...alsoOn: SpecialMember[]): MethodAccess {
  return { needs, isOpen: true, alsoOn };
}

function needsGuardedAccess(needs: RequiredAccess, ...alsoOn: SpecialMember[]): MethodAccess {
  return { needs, isOpen: false, alsoOn };
}

function withLocalCheck(
  access: MethodAccess,
  isLocal: (request: never) => boolean = () => true,
): MethodAccess {
  return { ...access, isLocal };
}

function isSerializable({ serializable }: RangeRequest): boolean {
  return serializable;
}

function methodAccessEntries<Service extends ServiceDescriptor>(
  { methods }: Service,
  rows: { readonly [Name in keyof Service["methods"]]: MethodAccess },
): [path: string, access: MethodAccess][] {
  const byName = new Map(Object.entries<MethodAccess>(rows));
  return Object.entries(methods).flatMap(([name, { path }]) => {
    const access = byName.get(name);
    return access ? [[path, access]] : [];
  });
}
