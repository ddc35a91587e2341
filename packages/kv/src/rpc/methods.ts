/**
 * The access rules for each method of etcd's services. A method without a row does not compile, and
 * a service without a table does not start. A new method is therefore unavailable until it has
 * rules. A method that writes to the log uses the rules of its request type.
 */
import type { ServiceDescriptor } from "@sagong/rpc";
import { REQUEST_TYPES } from "../apply/request-types.js";
import { isSerializableTxn } from "../apply/txn.js";
import type { MethodAccess, RequiredAccess, SpecialMember } from "../auth/method-access.js";
import { ElectionService } from "../gen/election.js";
import { LockService } from "../gen/lock.js";
import {
  AuthService,
  ClusterService,
  KvService,
  LeaseService,
  MaintenanceService,
  type RangeRequest,
  WatchService,
} from "../gen/rpc.js";

const { put, deleteRange, txn, compact, leaseGrant, leaseRevoke } = REQUEST_TYPES;
const { alarm, downgrade, auth } = REQUEST_TYPES;

/** By the path of the method. */
export const METHODS: ReadonlyMap<string, MethodAccess> = new Map([
  ...rowsOf(KvService, {
    // A learner answers only serializable ranges (guard-methods.ts).
    range: withLocalCheck(open("per-request", "learner"), isSerializable),
    rangeStream: withLocalCheck(closed("per-request"), isSerializable),
    put: put.method,
    deleteRange: deleteRange.method,
    txn: withLocalCheck(txn.method, isSerializableTxn),
    compact: compact.method,
  }),
  // A rejected watch gets an error response, and the stream continues. The stream itself waits
  // until the member has caught up (watch-service.ts).
  ...rowsOf(WatchService, { watch: open("per-request") }),
  ...rowsOf(LeaseService, {
    leaseGrant: leaseGrant.method,
    leaseRevoke: leaseRevoke.method,
    leaseKeepAlive: open("per-request"),
    leaseTimeToLive: open("per-request"),
    leaseLeases: open("per-request"),
  }),
  ...rowsOf(ClusterService, {
    memberAdd: closed("root"),
    memberRemove: closed("root"),
    memberUpdate: closed("root"),
    // Needs no login, as in the etcd release that the store reports (`ETCD_API_VERSION`). Patroni
    // lists the members before it logs in. etcd requires a login since 3.6.9 (CVE-2026-33413).
    memberList: open("none", "damaged member"),
    memberPromote: closed("root"),
  }),
  // The open methods return sizes, revisions, hashes and alarms, but no keys. `defragment` does
  // nothing. All of them need a login (CVE-2026-33413).
  ...rowsOf(MaintenanceService, {
    alarm: alarm.method,
    status: open("user", "learner", "damaged member"),
    defragment: open("root"),
    hash: withLocalCheck(open("root")),
    hashKv: withLocalCheck(open("root")),
    snapshot: withLocalCheck(closed("root", "learner")),
    moveLeader: closed("root"), // Each transfer holds up all writes.
    downgrade: downgrade.method,
  }),
  ...rowsOf(AuthService, {
    authEnable: auth.method,
    authDisable: auth.method,
    authStatus: closed("root"),
    authenticate: open("none"), // Receives a password and returns no keys.
    userAdd: auth.method,
    userGet: closed("per-request"), // Every user may read their own user and roles.
    userList: closed("root"),
    userDelete: auth.method,
    userChangePassword: auth.method,
    userGrantRole: auth.method,
    userRevokeRole: auth.method,
    roleAdd: auth.method,
    roleGet: closed("per-request"),
    roleList: closed("root"),
    roleDelete: auth.method,
    roleGrantPermission: auth.method,
    roleRevokePermission: auth.method,
  }),
  // These services write and read their keys in the caller's name.
  ...rowsOf(LockService, { lock: open("per-request"), unlock: open("per-request") }),
  ...rowsOf(ElectionService, {
    campaign: open("per-request"),
    proclaim: open("per-request"),
    leader: open("per-request"),
    observe: open("per-request"),
    resign: open("per-request"),
  }),
]);

/**
 * Defines a method that also serves callers without access to guarded keys. The handler must hide
 * those keys and their leases, or reject the request (apply/guarded-keys.ts).
 */
function open(needs: RequiredAccess, ...alsoOn: SpecialMember[]): MethodAccess {
  return { needs, isOpen: true, alsoOn };
}

function closed(needs: RequiredAccess, ...alsoOn: SpecialMember[]): MethodAccess {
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

function rowsOf<Service extends ServiceDescriptor>(
  { methods }: Service,
  rows: { readonly [Name in keyof Service["methods"]]: MethodAccess },
): [path: string, access: MethodAccess][] {
  const byName = new Map(Object.entries<MethodAccess>(rows));
  return Object.entries(methods).flatMap(([name, { path }]) => {
    const access = byName.get(name);
    return access ? [[path, access]] : [];
  });
}
