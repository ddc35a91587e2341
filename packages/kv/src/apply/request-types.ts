/**
 * A table of all request types that go through the log, with the behaviour specific to each type.
 * This table is the only place to change when you add a request type:
 *
 * 1. Add its message to `InternalRequest` in proto/sagong/store.proto, and run `npm run generate`.
 * 2. Add its response to `Responses`, and its row to `REQUEST_TYPES`. A row without one of the
 *    columns does not compile.
 * 3. If clients send it, the row of its method in rpc/methods.ts is this row's `method`. The handler
 *    passes the request to `ClientProposer.propose`.
 *
 * Applying must be deterministic: the result depends on the log alone.
 */
import type { MessageType } from "@sagong/rpc/message";
import type { AuthStore } from "../auth/auth-store.ts";
import type { Authorization } from "../auth/authorization.ts";
import type { MethodAccess } from "../auth/method-access.ts";
import { StoreError } from "../errors/store-error.ts";
import {
  AlarmAction,
  AlarmRequest,
  AlarmResponse,
  AuthenticateResponse,
  CompactionRequest,
  CompactionResponse,
  DeleteRangeRequest,
  type DeleteRangeResponse,
  DowngradeRequest,
  DowngradeResponse,
  LeaseGrantRequest,
  type LeaseGrantResponse,
  type LeaseRevokeResponse,
  PutRequest,
  type PutResponse,
  type ResponseHeader,
  TxnRequest,
  type TxnResponse,
} from "../gen/rpc.ts";
import {
  AuthRequest,
  DamageReport,
  FollowStep,
  type InternalRequest,
  LeaseRevocation,
  MemberAttributes,
  type Requester,
} from "../gen/store.ts";
import type { Lessor } from "../lease/lessor.ts";
import type { Backend } from "../mvcc/backend.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import type { Steps, Wait } from "../mvcc/steps.ts";
import type { AlarmsAndDowngrade } from "./alarms-and-downgrade.ts";
import {
  applyFollowStep,
  FOLLOW_STEP_BYTES_MAX,
  type FollowResponse,
} from "./follow-operations.ts";
import type { KeyOperations } from "./key-operations.ts";
import { grantLease, revokeLease } from "./lease-operations.ts";
import type { ChecksumRecords } from "./served-records.ts";
import { LEASE_COST_BYTES, putCostBytes, txnCostBytes } from "./space-cost.ts";

type AnyRequest = NonNullable<InternalRequest["request"]>;
export type RequestKind = AnyRequest["kind"];
/** The message of each kind of request. */
export type Requests = { readonly [One in AnyRequest as One["kind"]]: One["value"] };

/** The response to each kind of request. The member fills in the header. */
export interface Responses {
  readonly put: PutResponse;
  readonly deleteRange: DeleteRangeResponse;
  readonly txn: TxnResponse;
  readonly compact: CompactionResponse;
  readonly leaseGrant: LeaseGrantResponse;
  readonly leaseRevoke: LeaseRevokeResponse;
  readonly memberAttributes: EmptyResponse;
  readonly auth: AuthenticateResponse | EmptyResponse;
  readonly alarm: AlarmResponse;
  readonly downgrade: DowngradeResponse;
  readonly damage: EmptyResponse;
  readonly follow: FollowResponse;
}

export interface EmptyResponse {
  readonly header: ResponseHeader | undefined;
}

/** The state that requests change. It is the same on every member. */
export interface ReplicatedState {
  readonly keys: KeyOperations;
  readonly store: MvccStore;
  readonly lessor: Lessor;
  readonly auth: AuthStore;
  readonly declarations: AlarmsAndDowngrade;
  readonly served: ChecksumRecords;
  readonly members: { apply(attributes: MemberAttributes): void };
  readonly backend: Backend;
}

export interface ApplyContext {
  readonly term: number;
  /** The index of the log entry that holds the request. */
  readonly index: number;
  readonly nowMs: number;
}

export interface RequestType<Request, Response> {
  /** The request's field number in `InternalRequest`. Never change it: existing logs contain it. */
  readonly field: number;
  readonly message: MessageType<Request>;
  /**
   * Access rules of the RPC method that sends this request. `NO_METHOD` if only members send it.
   */
  readonly method: MethodAccess;
  /**
   * Throws `StoreError` if the user has no permission for the request. Called before the request is
   * applied while authentication is enabled.
   */
  readonly authorize: (
    rights: Authorization,
    requester: Requester | undefined,
    request: Request,
  ) => void;
  /** Whether the alarm CORRUPT refuses the request, because it changes keys or leases. */
  readonly changesData: boolean;
  /** Space that the request needs. If it is more than 0, a full store and the alarm NOSPACE refuse the request. */
  readonly costBytes: (request: Request) => number;
  /** Maximum size of the encoded request. Default: `--max-request-bytes`. */
  readonly bytesMax?: number;
  /** The part of `costBytes` that is on the heap. Default: all of `costBytes`. */
  readonly heapBytes?: (request: Request) => number;
  /**
   * Throws `StoreError` before it changes anything if the request is refused. Returns steps if the
   * work can be long.
   */
  readonly apply: (
    state: ReplicatedState,
    request: Request,
    context: ApplyContext,
  ) => Response | Steps<Response, Wait>;
}

const OPEN: MethodAccess = { needs: "per-request", isOpen: true, alsoOn: [] };
const NO_METHOD: MethodAccess = { needs: "root", isOpen: false, alsoOn: [] };
const isAllowed = (): void => {};
const needsRoot = (rights: Authorization, requester: Requester | undefined): void =>
  rights.checkRoot(requester);
const needsNoSpace = (): number => 0;

export const REQUEST_TYPES: {
  readonly [Kind in RequestKind]: RequestType<Requests[Kind], Responses[Kind]>;
} = {
  put: {
    field: 3,
    message: PutRequest,
    method: OPEN,
    authorize: (rights, requester, request) => rights.checkPut(requester, request),
    changesData: true,
    costBytes: putCostBytes,
    heapBytes: needsNoSpace,
    apply: ({ keys }, request) => keys.put(request),
  },
  deleteRange: {
    field: 4,
    message: DeleteRangeRequest,
    method: OPEN,
    authorize: (rights, requester, request) => rights.checkDeleteRange(requester, request),
    changesData: true,
    costBytes: needsNoSpace,
    apply: ({ keys }, request) => keys.deleteRange(request),
  },
  txn: {
    field: 5,
    message: TxnRequest,
    method: OPEN,
    authorize: (rights, requester, request) => rights.checkTxn(requester, request),
    changesData: true,
    costBytes: txnCostBytes,
    heapBytes: needsNoSpace,
    apply: ({ keys }, request) => keys.txn(request),
  },
  compact: {
    field: 6,
    message: CompactionRequest,
    // For callers without access to guarded keys, a compaction only sets a mark
    // (member/plain-compaction.ts).
    method: { ...OPEN, needs: "root" },
    authorize: needsRoot,
    changesData: true,
    costBytes: needsNoSpace,
    apply: ({ store }, { revision }) => {
      store.compact(revision);
      return CompactionResponse.create();
    },
  },
  leaseGrant: {
    field: 7,
    message: LeaseGrantRequest,
    method: { ...OPEN, needs: "user" },
    authorize: (rights, requester) => rights.checkUser(requester),
    changesData: true,
    costBytes: () => LEASE_COST_BYTES,
    apply: grantLease,
  },
  leaseRevoke: {
    field: 8,
    message: LeaseRevocation,
    method: OPEN,
    authorize: (rights, requester, { id, expiredInTerm }) => {
      // The leader has revoked an expired lease. Clients cannot write such an entry, so it needs no
      // check.
      if (expiredInTerm !== 0) return;
      rights.checkUser(requester);
      rights.checkLeaseWritable(requester, id);
    },
    changesData: true,
    costBytes: needsNoSpace,
    apply: revokeLease,
  },
  memberAttributes: {
    field: 9,
    message: MemberAttributes,
    method: NO_METHOD,
    authorize: isAllowed,
    changesData: false,
    costBytes: needsNoSpace,
    apply: ({ members }, request) => {
      members.apply(request);
      return { header: undefined };
    },
  },
  auth: {
    field: 10,
    message: AuthRequest,
    // User changes affect all callers, including callers with access to guarded keys.
    method: { needs: "per-request", isOpen: false, alsoOn: [] },
    authorize: (rights, requester, { request }) => {
      // The password was verified against the users at that auth revision.
      if (request?.kind === "login") rights.checkRevision(requester);
      else rights.checkRoot(requester);
    },
    changesData: false,
    costBytes: needsNoSpace,
    apply: changeUsers,
  },
  alarm: {
    field: 11,
    message: AlarmRequest,
    method: {
      needs: ({ action }: AlarmRequest) => (action === AlarmAction.GET ? "user" : "root"),
      isOpen: true, // For reading. Changes are checked in member/maintenance-requests.ts.
      alsoOn: ["damaged member"],
    },
    authorize: needsRoot,
    changesData: false,
    costBytes: needsNoSpace,
    apply: ({ declarations }, request) =>
      AlarmResponse.create({ alarms: declarations.changeAlarm(request) }),
  },
  downgrade: {
    field: 12,
    message: DowngradeRequest,
    method: { needs: "root", isOpen: false, alsoOn: [] },
    authorize: needsRoot,
    changesData: false,
    costBytes: needsNoSpace,
    apply: ({ declarations }, request) => {
      declarations.changeDowngrade(request);
      return DowngradeResponse.create();
    },
  },
  damage: {
    field: 13,
    message: DamageReport,
    method: NO_METHOD,
    authorize: isAllowed,
    changesData: false,
    costBytes: needsNoSpace,
    *apply(state, request) {
      state.declarations.updateDamagedMembers(request);
      if (request.backup) state.declarations.recordBackup(request.backup);
      if (request.comparisonId !== 0) yield* state.served.record(request.comparisonId, state);
      return { header: undefined };
    },
  },
  follow: {
    field: 15,
    message: FollowStep,
    method: NO_METHOD,
    authorize: isAllowed,
    changesData: true,
    // The member asks the quota before it proposes a revision (follow/replay-revisions.ts).
    costBytes: needsNoSpace,
    bytesMax: FOLLOW_STEP_BYTES_MAX,
    apply: applyFollowStep,
  },
};

function changeUsers(
  { auth }: ReplicatedState,
  { request }: AuthRequest,
  { index, nowMs }: ApplyContext,
): AuthenticateResponse | EmptyResponse {
  if (request === undefined) {
    throw new Error("A log entry holds a change of users that this version does not know");
  }
  if (request.kind !== "login") {
    auth.apply(request);
    return { header: undefined };
  }
  if (!auth.isEnabled) throw new StoreError("authNotEnabled");
  const { user, secret } = request.value;
  const token = `${secret}.${index}`;
  auth.tokens.assign(token, user, nowMs);
  return AuthenticateResponse.create({ token });
}
