/**
 * The environment that a member uses but does not own. The daemon or a simulator provides it. Each
 * of the member's components receives a subset, together with the state and the raft node.
 */
import type { Clock, DiskReserve, Logger, MetricsRegistry, Random } from "@sagong/base";
import type { LogStorage, RaftNode, IdleFollowerLimits, Transport } from "@sagong/raft";
import type { Channel } from "@sagong/rpc";
import type { JwtKeys } from "../authentication/jwt-keys.ts";
import type { ClusterIdentity, MemberIdentity } from "../cluster/identity.ts";
import type { MemberHistory } from "../cluster/member-history.ts";
import type { StoreConfig } from "../config/store-config.ts";
import type { MemberDisk } from "../disk/member-disk.ts";
import type { EtcdSource } from "../follow/etcd-source.ts";
import type { CertificateExpiry } from "../gen/monitor.ts";
import type { StoreMetrics } from "../http/store-metrics.ts";
import type { ClientActivity } from "../rpc/client-activity.ts";
import type { JobThread } from "../mvcc/job-host.ts";
import type { StoreLimits } from "../mvcc/store-limits.ts";
import type { OpenState } from "../state/open-state.ts";
import type { StepDriver } from "../state/step-driver.ts";

export interface MemberDependencies {
  readonly identity: ClusterIdentity;
  readonly disk: MemberDisk;
  /** Raft starts and closes the transport. */
  readonly transport: Transport;
  /** The history by which `transport` checks its peers. The member loads it. */
  readonly history?: MemberHistory;
  /** Returns a channel to a peer's services other than raft. Returns undefined if the peer has no address. */
  readonly connectPeer: (peer: MemberIdentity) => Channel | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Seed of election timeouts and lease ids. Must be a safe integer. */
  readonly randomSeed: number;
  /** Runs a callback after the work of the current turn of the event loop. */
  readonly afterCurrent: (callback: () => void) => void;
  /** Runs a callback in the next turn of the event loop. */
  readonly defer: (callback: () => void) => void;
  /** Called when the member was removed. It will stop itself, and its clients must use other members. */
  readonly onRemoved?: (() => void) | undefined;
  /** Called when the member cannot continue, possibly several times. The member must still be closed. */
  readonly onFatal: (error: unknown) => void;
  /** The answer of the member's health service. */
  readonly isServing: () => boolean;
  /** The keys for login tokens if `config.authToken` is jwt. */
  readonly jwtKeys?: JwtKeys | undefined;
  /** The ends of the certificates in use. Default: there are none. */
  readonly certificates?: () => readonly CertificateExpiry[];
  /** The etcd of `config.follow`. The caller closes it. */
  readonly source?: EtcdSource | undefined;
  /** The part of V8's heap that this member may use. Default: unlimited. */
  readonly heapBytes?: number;
  /** Size of the segments of raft's log. Default: chosen by the log. */
  readonly segmentBytes?: number;
  /** Maximum size of versions in memory. Default: chosen by the store. */
  readonly heldBytesMax?: number;
  /** Does large merges and verifications. Default: the main thread does them. */
  readonly jobThread?: JobThread | undefined;
  /** Replaces other limits of the store. */
  readonly storeLimits?: Partial<StoreLimits> | undefined;
  /**
   * Limits on how long raft may delay updates to a follower that the majority does not need.
   * Default: chosen by raft.
   */
  readonly idleFollowers?: IdleFollowerLimits;
  /** With 0, a follower asks for early commits on any link. Default: chosen by raft. */
  readonly earlyCommitWrites?: number | undefined;
  /**
   * Whether this member has no active clients. Default: derived from the member's client activity.
   */
  readonly isIdle?: () => boolean;
  /** Wraps the log, to observe its writes. */
  readonly aroundLog?: (log: LogStorage) => LogStorage;
}

/** The objects that already exist when the parts of a member are opened (open-parts.ts). */
export interface MemberContext extends Pick<
  MemberDependencies,
  | "identity"
  | "disk"
  | "connectPeer"
  | "clock"
  | "logger"
  | "afterCurrent"
  | "defer"
  | "onFatal"
  | "isServing"
  | "jwtKeys"
  | "certificates"
  | "source"
  | "heapBytes"
  | "jobThread"
> {
  readonly config: StoreConfig;
  readonly state: OpenState;
  readonly driver: StepDriver;
  readonly raft: RaftNode;
  readonly clientUse: ClientActivity;
  readonly random: Random;
  readonly registry: MetricsRegistry;
  readonly metrics: StoreMetrics;
  readonly room: () => Promise<DiskReserve>;
  /** Called when the cluster's members or their URLs have changed. */
  readonly onMembers: () => void;
}
