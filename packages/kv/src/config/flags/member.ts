/** Flags of a single member: its name, its folder, its listeners, its timing and its limits. */
import type { ServerKeepalive } from "@sagong/rpc";
import { checkRanges, type FlagGroup } from "../flag-group.ts";
import {
  BIND_URLS,
  DURATION,
  INTEGER,
  NATURAL,
  OPTIONAL_BIND_URLS,
  OPTIONAL_TEXT,
  SWITCH,
  TEXT,
} from "../flag-kinds.ts";
import { STORE_DEFAULTS } from "../store-defaults.ts";
import type { StoreUrl } from "../store-url.ts";

export interface MemberFlags {
  readonly "config-file": string | undefined;
  readonly name: string;
  readonly "data-dir": string;
  readonly "wal-dir": string | undefined;
  readonly "listen-client-urls": readonly StoreUrl[];
  readonly "listen-peer-urls": readonly StoreUrl[];
  readonly "listen-client-http-urls": readonly StoreUrl[];
  readonly "listen-metrics-urls": readonly StoreUrl[];
  readonly "heartbeat-interval": number;
  readonly "election-timeout": number;
  readonly "initial-election-tick-advance": boolean;
  readonly "snapshot-count": number;
  readonly "snapshot-catchup-entries": number;
  readonly "max-request-bytes": number;
  readonly "max-txn-ops": number;
  readonly "max-concurrent-streams": number;
  readonly "grpc-keepalive-min-time": number;
  readonly "grpc-keepalive-interval": number;
  readonly "grpc-keepalive-timeout": number;
  readonly "socket-reuse-port": boolean;
  readonly "enable-grpc-gateway": boolean;
  readonly "watch-progress-notify-interval": number;
}

export interface MemberConfig {
  readonly name: string;
  readonly dataDir: string;
  /** Location of raft's log if it is not in the data directory. */
  readonly walDir?: string | undefined;
  readonly listenClientUrls: readonly StoreUrl[];
  readonly listenPeerUrls: readonly StoreUrl[];
  /** If given, plain HTTP and the JSON gateway are served only at these URLs. */
  readonly listenClientHttpUrls?: readonly StoreUrl[] | undefined;
  readonly listenMetricsUrls: readonly StoreUrl[];
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMs: number;
  /** Whether a starting member asks for votes early. Default: true. */
  readonly initialElectionTickAdvance?: boolean | undefined;
  /** Number of applied entries after which the log is truncated up to a snapshot point. */
  readonly snapshotCount: number;
  /** Number of entries kept before the snapshot point, for followers that lag slightly behind. */
  readonly snapshotCatchUpEntries: number;
  readonly maxRequestBytes: number;
  readonly maxTxnOps: number;
  /** Maximum number of concurrent calls on one connection, and from one address to the JSON gateway. Default: 20,000. */
  readonly maxConcurrentStreams?: number | undefined;
  /** Detects clients that have disappeared. Default: gRPC's settings. */
  readonly grpcKeepalive?: ServerKeepalive | undefined;
  /** Allows other processes to listen on the same ports. */
  readonly socketReusePort?: boolean | undefined;
  /** Whether to serve the JSON gateway below `/v3`. Default: true. */
  readonly enableGrpcGateway?: boolean | undefined;
  readonly watchProgressNotifyIntervalMs: number;
}

/** etcd refuses a longer election timeout, because a cluster without a leader is unavailable for that time. */
const ELECTION_TIMEOUT_MS_MAX = 50_000;
/** With fewer heartbeats per election timeout, one lost packet could cost the leader its role. */
const HEARTBEATS_PER_ELECTION_MIN = 5;
/** etcd recommends at most 10 MiB. Above this limit, a single request would delay heartbeats. */
const MAX_REQUEST_BYTES_LIMIT = 64 * 1024 ** 2;
/** Every operation of a transaction is held in memory several times. */
const MAX_TXN_OPS_LIMIT = 1_000_000;
const STREAMS_LIMIT = 2 ** 32 - 1;
/** etcd's minimum. With a shorter interval, every watcher would cause a busy loop. */
const PROGRESS_NOTIFY_INTERVAL_MS_MIN = 100;

const NO_BBOLT = "the database is not bbolt, and groups its writes by itself";
const SMALL_STEPS = "old revisions are removed in small steps, between requests";
const PEERS_PING = "members detect lost peers by pings";

export const MEMBER: FlagGroup<MemberFlags, MemberConfig> = {
  title: "Member",
  flags: {
    "config-file": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "YAML file with etcd's settings. Other flags and all variables are ignored.",
    },
    name: {
      kind: TEXT,
      default: STORE_DEFAULTS.name,
      help: "Name of this member.",
    },
    "data-dir": {
      kind: TEXT,
      default: "${name}.etcd",
      help: "Folder for the data.",
    },
    "wal-dir": {
      kind: OPTIONAL_TEXT,
      default: "",
      help: "Separate folder for the log, for example on another disk. Default: in the data directory.",
    },
    "listen-client-urls": {
      kind: BIND_URLS,
      default: STORE_DEFAULTS.clientUrl,
      help: "URLs for clients: gRPC and HTTP on one port.",
    },
    "listen-peer-urls": {
      kind: BIND_URLS,
      default: STORE_DEFAULTS.peerUrl,
      help: "URLs for other members.",
    },
    "listen-client-http-urls": {
      kind: OPTIONAL_BIND_URLS,
      default: "",
      help: "Separate URLs for plain HTTP of clients. --listen-client-urls then no longer answers HTTP.",
    },
    "listen-metrics-urls": {
      kind: OPTIONAL_BIND_URLS,
      default: "",
      help: "Additional URLs that answer only /metrics, /health, /livez and /readyz.",
    },
    "heartbeat-interval": {
      kind: NATURAL,
      default: String(STORE_DEFAULTS.heartbeatIntervalMs),
      help: "Milliseconds between heartbeats of the leader. An idle leader may skip two of three.",
    },
    "election-timeout": {
      kind: NATURAL,
      default: String(STORE_DEFAULTS.electionTimeoutMs),
      help: "Milliseconds without a leader before an election starts.",
    },
    "initial-election-tick-advance": {
      kind: SWITCH,
      default: "true",
      help: "Let a member look for a leader soon after its start, not after a whole election timeout.",
    },
    "snapshot-count": {
      kind: NATURAL,
      default: String(STORE_DEFAULTS.snapshotCount),
      help: "Number of applied entries after which the log is truncated.",
    },
    "snapshot-catchup-entries": {
      formerly: "experimental-snapshot-catchup-entries",
      kind: NATURAL,
      default: String(STORE_DEFAULTS.snapshotCatchUpEntries),
      help: "Number of entries to keep when the log is truncated, for members that are slightly behind.",
    },
    "max-request-bytes": {
      kind: NATURAL,
      default: String(STORE_DEFAULTS.maxRequestBytes),
      help: "Maximum size of a client request in bytes.",
    },
    "max-txn-ops": {
      kind: NATURAL,
      default: String(STORE_DEFAULTS.maxTxnOps),
      help: "Maximum number of operations in a transaction.",
    },
    "max-concurrent-streams": {
      kind: NATURAL,
      default: "20000",
      help: "Maximum number of open calls, watches included, on one connection, and from one address to the JSON gateway.",
    },
    "grpc-keepalive-min-time": {
      kind: DURATION,
      default: "0s",
      help: "Minimum time between pings of a client. A faster client loses its connection. 0 allows any.",
    },
    "grpc-keepalive-interval": {
      kind: DURATION,
      default: "2h",
      help: "Idle time after which the member pings a client. 0 disables the pings.",
    },
    "grpc-keepalive-timeout": {
      kind: DURATION,
      default: "20s",
      help: "Timeout for the answer to a ping. Without an answer the connection is closed.",
    },
    "socket-reuse-port": {
      kind: SWITCH,
      default: "false",
      help: "Let other processes listen on the same ports (SO_REUSEPORT).",
    },
    "enable-grpc-gateway": {
      kind: SWITCH,
      default: "true",
      help: "Serve JSON over HTTP below /v3.",
    },
    "watch-progress-notify-interval": {
      kind: DURATION,
      formerly: "experimental-watch-progress-notify-interval",
      default: "10m",
      help: "Interval of progress notifications for idle watches with progress_notify, such as 500ms, 10s or 10m.",
    },
  },
  unused: {
    "unsafe-no-fsync": {
      kind: SWITCH,
      default: "false",
      why: "acknowledged writes are always on disk",
    },
    "socket-reuse-address": {
      kind: SWITCH,
      default: "false",
      why: "ports can always be reused at once",
    },
    "max-snapshots": {
      kind: NATURAL,
      default: "5",
      why:
        "there are no snapshot files beside the database. " +
        "In etcd, --max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8",
    },
    "max-wals": {
      kind: NATURAL,
      default: "5",
      why: "the log is truncated when no member needs it any more",
    },
    "memory-mlock": {
      kind: SWITCH,
      default: "false",
      formerly: "experimental-memory-mlock",
      why: "Node cannot lock memory; turn swap off instead",
    },
    "backend-bbolt-freelist-type": {
      kind: TEXT,
      default: "map",
      formerly: "experimental-backend-bbolt-freelist-type",
      why: NO_BBOLT,
    },
    "backend-batch-interval": { kind: DURATION, default: "0s", why: NO_BBOLT },
    "backend-batch-limit": { kind: INTEGER, default: "0", why: NO_BBOLT },
    "bootstrap-defrag-threshold-megabytes": {
      kind: NATURAL,
      default: "0",
      formerly: "experimental-bootstrap-defrag-threshold-megabytes",
      why: "the store frees space while it runs. Skipping defragmentation",
    },
    "compaction-batch-limit": {
      kind: INTEGER,
      default: "1000",
      formerly: "experimental-compaction-batch-limit",
      why: SMALL_STEPS,
    },
    "compaction-sleep-interval": {
      kind: DURATION,
      default: "10ms",
      formerly: "experimental-compaction-sleep-interval",
      why: SMALL_STEPS,
    },
    "raft-read-timeout": { kind: DURATION, default: "5s", why: PEERS_PING },
    "raft-write-timeout": { kind: DURATION, default: "5s", why: PEERS_PING },
  },
  read: (flags, isGiven) => ({
    name: flags.name,
    dataDir:
      isGiven("data-dir") && flags["data-dir"] !== "" ? flags["data-dir"] : `${flags.name}.etcd`,
    walDir: flags["wal-dir"],
    listenClientUrls: flags["listen-client-urls"],
    listenPeerUrls: flags["listen-peer-urls"],
    listenClientHttpUrls: flags["listen-client-http-urls"],
    listenMetricsUrls: flags["listen-metrics-urls"],
    heartbeatIntervalMs: flags["heartbeat-interval"],
    electionTimeoutMs: flags["election-timeout"],
    initialElectionTickAdvance: flags["initial-election-tick-advance"],
    // etcd uses its defaults if these flags are 0.
    snapshotCount: flags["snapshot-count"] || STORE_DEFAULTS.snapshotCount,
    snapshotCatchUpEntries:
      flags["snapshot-catchup-entries"] || STORE_DEFAULTS.snapshotCatchUpEntries,
    maxRequestBytes: flags["max-request-bytes"],
    maxTxnOps: flags["max-txn-ops"],
    maxConcurrentStreams: flags["max-concurrent-streams"],
    grpcKeepalive: {
      silenceMs: flags["grpc-keepalive-interval"],
      answerMs: flags["grpc-keepalive-timeout"],
      clientPauseMs: flags["grpc-keepalive-min-time"],
    },
    socketReusePort: flags["socket-reuse-port"],
    enableGrpcGateway: flags["enable-grpc-gateway"],
    watchProgressNotifyIntervalMs: flags["watch-progress-notify-interval"],
  }),
  check: (config) =>
    checkTimes(config) ??
    checkRanges([
      ["snapshot-count", config.snapshotCount, 1, Number.MAX_SAFE_INTEGER],
      ["snapshot-catchup-entries", config.snapshotCatchUpEntries, 1, Number.MAX_SAFE_INTEGER],
      ["max-request-bytes", config.maxRequestBytes, 1, MAX_REQUEST_BYTES_LIMIT],
      ["max-concurrent-streams", config.maxConcurrentStreams ?? 1, 1, STREAMS_LIMIT],
      ["max-txn-ops", config.maxTxnOps, 1, MAX_TXN_OPS_LIMIT],
    ]),
};

function checkTimes(config: MemberConfig): string | undefined {
  const { heartbeatIntervalMs, electionTimeoutMs } = config;
  if (heartbeatIntervalMs <= 0) {
    return `--heartbeat-interval must be >0 (set to ${heartbeatIntervalMs}ms)`;
  }
  if (electionTimeoutMs <= 0) {
    return `--election-timeout must be >0 (set to ${electionTimeoutMs}ms)`;
  }
  if (electionTimeoutMs < HEARTBEATS_PER_ELECTION_MIN * heartbeatIntervalMs) {
    return (
      `--election-timeout[${electionTimeoutMs}ms] should be at least as ` +
      `${HEARTBEATS_PER_ELECTION_MIN} times as --heartbeat-interval[${heartbeatIntervalMs}ms]`
    );
  }
  if (electionTimeoutMs > ELECTION_TIMEOUT_MS_MAX) {
    return (
      `--election-timeout[${electionTimeoutMs}ms] is too long, and should be set less than ` +
      `${ELECTION_TIMEOUT_MS_MAX}ms`
    );
  }
  if (config.watchProgressNotifyIntervalMs < PROGRESS_NOTIFY_INTERVAL_MS_MIN) {
    return (
      `--watch-progress-notify-interval[${config.watchProgressNotifyIntervalMs}ms] is too ` +
      `short, expected at least ${PROGRESS_NOTIFY_INTERVAL_MS_MIN}ms`
    );
  }
  return undefined;
}
