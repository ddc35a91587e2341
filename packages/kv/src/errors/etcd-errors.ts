/**
 * All errors that etcd's clients know, with their gRPC status and text (api/v3rpc/rpctypes of etcd
 * 3.6). Clients compare the texts, so never change or extend them.
 */
export const ETCD_ERRORS = {
  // Keys
  emptyKey: ["invalidArgument", "key is not provided"],
  keyNotFound: ["invalidArgument", "key not found"],
  valueProvided: ["invalidArgument", "value is provided"],
  leaseProvided: ["invalidArgument", "lease is provided"],
  tooManyOps: ["invalidArgument", "too many operations in txn request"],
  duplicateKey: ["invalidArgument", "duplicate key given in txn request"],
  invalidSortOption: ["invalidArgument", "invalid sort option"],
  compacted: ["outOfRange", "mvcc: required revision has been compacted"],
  futureRevision: ["outOfRange", "mvcc: required revision is a future revision"],
  watchCancelled: ["cancelled", "watch canceled"],
  // Space
  noSpace: ["resourceExhausted", "mvcc: database space exceeded"],
  corrupt: ["dataLoss", "corrupt cluster"],
  // Leases
  leaseNotFound: ["notFound", "requested lease not found"],
  leaseExists: ["failedPrecondition", "lease already exists"],
  leaseTtlTooLarge: ["outOfRange", "too large lease TTL"],
  // Members
  memberExists: ["failedPrecondition", "member ID already exist"],
  peerUrlExists: ["failedPrecondition", "Peer URLs already exists"],
  tooFewStarted: [
    "failedPrecondition",
    "re-configuration failed due to not enough started members",
  ],
  invalidMemberUrls: ["invalidArgument", "given member URLs are invalid"],
  memberNotFound: ["notFound", "member not found"],
  memberNotLearner: ["failedPrecondition", "can only promote a learner member"],
  learnerNotReady: [
    "failedPrecondition",
    "can only promote a learner member which is in sync with leader",
  ],
  tooManyLearners: ["failedPrecondition", "too many learner members in cluster"],
  clusterIdMismatch: ["failedPrecondition", "cluster ID mismatch"],
  notSupportedForLearner: ["failedPrecondition", "rpc not supported for learner"],
  // Users and roles
  rootUserNotFound: ["failedPrecondition", "root user does not exist"],
  rootRoleNotGranted: ["failedPrecondition", "root user does not have root role"],
  userExists: ["failedPrecondition", "user name already exists"],
  userEmpty: ["invalidArgument", "user name is empty"],
  userNotFound: ["failedPrecondition", "user name not found"],
  roleExists: ["failedPrecondition", "role name already exists"],
  roleNotFound: ["failedPrecondition", "role name not found"],
  roleEmpty: ["invalidArgument", "role name is empty"],
  authFailed: ["invalidArgument", "authentication failed, invalid user ID or password"],
  permissionNotGiven: ["invalidArgument", "permission not given"],
  permissionDenied: ["permissionDenied", "permission denied"],
  roleNotGranted: ["failedPrecondition", "role is not granted to the user"],
  permissionNotGranted: ["failedPrecondition", "permission is not granted to the role"],
  authNotEnabled: ["failedPrecondition", "authentication is not enabled"],
  invalidAuthToken: ["unauthenticated", "invalid auth token"],
  invalidAuthManagement: ["invalidArgument", "invalid auth management"],
  oldAuthRevision: ["invalidArgument", "revision of auth store is old"],
  // Consensus
  noLeader: ["unavailable", "no leader"],
  notLeader: ["failedPrecondition", "not leader"],
  leaderChanged: ["unavailable", "leader changed"],
  badLeaderTransferee: ["failedPrecondition", "bad leader transferee"],
  stopped: ["unavailable", "server stopped"],
  unhealthy: ["unavailable", "unhealthy cluster"],
  timeout: ["unavailable", "request timed out"],
  timeoutLeaderFailed: [
    "unavailable",
    "request timed out, possibly due to previous leader failure",
  ],
  timeoutConnectionLost: ["unavailable", "request timed out, possibly due to connection lost"],
  timeoutNotApplied: [
    "unavailable",
    "request timed out, waiting for the applied index took too long",
  ],
  // This is the only error for which etcd defines no status.
  timeoutLeaderTransfer: ["unknown", "request timed out, leader transfer took too long"],
  requestTooLarge: ["invalidArgument", "request is too large"],
  tooManyRequests: ["resourceExhausted", "too many requests"],
  cancelled: ["cancelled", "request canceled"],
  deadlineExceeded: ["deadlineExceeded", "context deadline exceeded"],
  // Versions
  invalidClientApiVersion: ["invalidArgument", "invalid client api version"],
  notCapable: ["failedPrecondition", "not capable"],
  wrongDowngradeVersionFormat: ["invalidArgument", "wrong downgrade target version format"],
  invalidDowngradeTarget: ["invalidArgument", "invalid downgrade target version"],
  clusterVersionUnavailable: ["failedPrecondition", "cluster version not found during downgrade"],
  downgradeInProgress: ["failedPrecondition", "cluster has a downgrade job in progress"],
  noDowngrade: ["failedPrecondition", "no inflight downgrade job"],
} as const;

export type EtcdErrorCode = keyof typeof ETCD_ERRORS;
/** A gRPC status by its name. */
export type EtcdErrorStatus = (typeof ETCD_ERRORS)[EtcdErrorCode][0];

/** Marks the error of a write that will never be applied, where etcd's text leaves that open. */
export const NOT_APPLIED_TRAILER = "sagong-not-applied";
