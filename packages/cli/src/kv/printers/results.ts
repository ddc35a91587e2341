/** Results that commands pass to printers: one type per kind of output. */
import type { RestorableRange, SnapshotStatus } from "@sagong/kv/backup";
import type {
  AlarmResponse,
  AuthRoleGetResponse,
  AuthRoleListResponse,
  AuthStatusResponse,
  AuthUserGetResponse,
  AuthUserListResponse,
  DeleteRangeResponse,
  DowngradeResponse,
  HashKVResponse,
  LeaseGrantResponse,
  LeaseKeepAliveResponse,
  LeaseLeasesResponse,
  LeaseRevokeResponse,
  LeaseTimeToLiveResponse,
  Member,
  MemberListResponse,
  PutResponse,
  RangeResponse,
  ResponseHeader,
  StatusResponse,
  TxnResponse,
  WatchBatch,
} from "@sagong/kv/client";

export interface Results {
  readonly get: {
    readonly response: RangeResponse;
    readonly show?: "everything" | "values" | "count";
  };
  readonly put: PutResponse;
  readonly del: DeleteRangeResponse;
  readonly txn: TxnResponse;
  readonly watch: WatchBatch & {
    /** Set if the watch ended because its revision was compacted. */
    readonly compactRevision?: number;
  };
  readonly "lease grant": LeaseGrantResponse;
  readonly "lease revoke": { readonly id: bigint; readonly response: LeaseRevokeResponse };
  readonly "lease timetolive": {
    readonly response: LeaseTimeToLiveResponse;
    readonly withKeys: boolean;
  };
  readonly "lease list": LeaseLeasesResponse;
  readonly "lease keep-alive": LeaseKeepAliveResponse;
  readonly "member list": MemberListResponse;
  readonly "snapshot status": SnapshotStatus;
  readonly "backup status": Pick<RestorableRange, "periods" | "revisions">;
  readonly "member change": MemberChange;
  /** A completed operation whose response contains only a header. */
  readonly done: {
    readonly sentence: string;
    readonly response: { readonly header: ResponseHeader | undefined };
  };
  readonly alarms: AlarmResponse;
  readonly "auth status": AuthStatusResponse;
  readonly "user get": { readonly name: string; readonly response: AuthUserGetResponse };
  readonly "user list": AuthUserListResponse;
  readonly "role get": { readonly name: string; readonly response: AuthRoleGetResponse };
  readonly "role list": AuthRoleListResponse;
  readonly downgrade: { readonly action: string; readonly response: DowngradeResponse };
  readonly "endpoint status": readonly EndpointStatus[];
  readonly "endpoint health": readonly EndpointHealth[];
  readonly "endpoint hashkv": readonly EndpointHash[];
}

export interface MemberChange {
  /** Id of the changed member. */
  readonly id: bigint;
  /** Text between the member and the cluster, for example "removed from". */
  readonly change: string;
  readonly response: {
    readonly header: ResponseHeader | undefined;
    /** The new member, if one was added. */
    readonly member?: Member | undefined;
    readonly members: readonly Member[];
  };
}

export interface EndpointStatus {
  readonly endpoint: string;
  readonly status: StatusResponse;
}

export interface EndpointHealth {
  readonly endpoint: string;
  readonly isHealthy: boolean;
  readonly tookMs: number;
  /** Empty if the endpoint is healthy. */
  readonly error: string;
}

export interface EndpointHash {
  readonly endpoint: string;
  readonly response: HashKVResponse;
}

/** Output in writing order. Bytes are written unchanged. */
export type Pieces = readonly (string | Uint8Array)[];

/**
 * An output format, with one function per kind of result. The format does not support kinds that
 * have no function.
 */
export type Printer = {
  readonly [Kind in keyof Results]?: (result: Results[Kind]) => Pieces;
};
