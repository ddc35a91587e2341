/**
 * Compares our flags with those of etcd. The errors for wrong flags were recorded from etcd 3.5.30,
 * or are those of 3.7.1.
 */
import { describe, expect, it } from "vitest";
import { FLAG_KINDS } from "./flag-table.ts";
import { loadStoreSettings } from "./load-store-config.ts";

const BIND = "--advertise-client-urls=http://127.0.0.1:1";

const RECORDED: readonly (readonly [args: string, refusal: string])[] = [
  ["--foo", "flag provided but not defined: -foo"],
  ["extra", "'extra' is not a valid flag"],
  ["--name", "flag needs an argument: -name"],
  ["--=x", "bad flag syntax: --=x"],
  ["---name=a", "bad flag syntax: ---name=a"],
  ["--heartbeat-interval=abc", 'invalid value "abc" for flag -heartbeat-interval: parse error'],
  ["--heartbeat-interval=-1", 'invalid value "-1" for flag -heartbeat-interval: parse error'],
  [
    "--heartbeat-interval=99999999999999999999999",
    'invalid value "99999999999999999999999" for flag -heartbeat-interval: value out of range',
  ],
  ["--heartbeat-interval=0", "--heartbeat-interval must be >0 (set to 0ms)"],
  ["--election-timeout=0", "--election-timeout must be >0 (set to 0ms)"],
  [
    "--election-timeout=499",
    "--election-timeout[499ms] should be at least as 5 times as --heartbeat-interval[100ms]",
  ],
  [
    "--election-timeout=60000",
    "--election-timeout[60000ms] is too long, and should be set less than 50000ms",
  ],
  ["--snapshot-count=abc", 'invalid value "abc" for flag -snapshot-count: parse error'],
  ["--quota-backend-bytes=1GB", 'invalid value "1GB" for flag -quota-backend-bytes: parse error'],
  ["--max-txn-ops=-1", 'invalid value "-1" for flag -max-txn-ops: parse error'],
  ["--max-request-bytes=x", 'invalid value "x" for flag -max-request-bytes: parse error'],
  ["--max-concurrent-streams=x", 'invalid value "x" for flag -max-concurrent-streams: '],
  [
    "--grpc-keepalive-min-time=5",
    'invalid value "5" for flag -grpc-keepalive-min-time: parse error',
  ],
  [
    "--grpc-keepalive-interval=x",
    'invalid value "x" for flag -grpc-keepalive-interval: parse error',
  ],
  [
    "--listen-peer-urls=foo",
    'invalid value "foo" for flag -listen-peer-urls: URL scheme must be http, https, unix, or unixs: foo',
  ],
  [
    "--listen-peer-urls=http://127.0.0.1",
    'invalid value "http://127.0.0.1" for flag -listen-peer-urls: URL address does not have the form "host:port": http://127.0.0.1',
  ],
  [
    "--listen-peer-urls=http://127.0.0.1:1/x",
    'invalid value "http://127.0.0.1:1/x" for flag -listen-peer-urls: URL must not contain a path: http://127.0.0.1:1/x',
  ],
  [
    "--listen-peer-urls=http://example.org:1",
    "expected IP in URL for binding (http://example.org:1)",
  ],
  [
    "--listen-client-urls=http://127.0.0.1:1",
    "--advertise-client-urls is required when --listen-client-urls is set explicitly",
  ],
  [
    `--listen-client-urls=http://foo:2379 ${BIND}`,
    "expected IP in URL for binding (http://foo:2379)",
  ],
  [
    "--initial-cluster-state=foo",
    'invalid value "foo" for flag -initial-cluster-state: invalid value',
  ],
  [
    "--initial-cluster=garbage",
    "error setting up initial cluster: URL scheme must be http, https, unix, or unixs: ",
  ],
  [
    "--initial-cluster=b=http://127.0.0.1:1",
    'couldn\'t find local name "default" in the initial cluster configuration',
  ],
  [
    "--initial-cluster=default=http://127.0.0.1:1",
    "--initial-cluster has default=http://127.0.0.1:1 but missing from --initial-advertise-peer-urls=http://localhost:2380",
  ],
  [
    "--initial-cluster=default=http://127.0.0.1:1,b=http://127.0.0.1:1 --initial-advertise-peer-urls=http://127.0.0.1:1",
    "initial cluster b=http://127.0.0.1:1,default=http://127.0.0.1:1 has duplicate url",
  ],
  [
    "--strict-reconfig-check=maybe",
    'invalid boolean value "maybe" for -strict-reconfig-check: parse error',
  ],
  ["--pre-vote=maybe", 'invalid boolean value "maybe" for -pre-vote: parse error'],
  ["--logger=foo", 'unknown logger option "foo"'],
  ["--log-outputs=default,stderr", 'multi logoutput for "default" is not supported yet'],
  [
    "--enable-log-rotation",
    "--log-outputs requires a single file path when --log-rotate-config-json is defined",
  ],
  [
    "--enable-log-rotation --log-outputs=x.log --log-rotation-config-json=x",
    "improperly formatted log rotation config: ",
  ],
  ["--discovery-fallback=foo", 'invalid value "foo" for flag -discovery-fallback: invalid value'],
  [
    "--discovery-srv=a.test --initial-cluster=default=http://localhost:2380",
    'multiple discovery or bootstrap flags are set. Choose one of "initial-cluster", ',
  ],
  ["--discovery-token=t", "both --discovery-token and --discovery-endpoints must be set"],
  [
    "--discovery-token=t --discovery-endpoints=a:1 --discovery-srv=a.test",
    "multiple discovery or bootstrap flags are set",
  ],
  [
    "--listen-metrics-urls=https://127.0.0.1:1",
    "client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url",
  ],
  ["--v2-deprecation=foo", 'invalid value "foo" for flag -v2-deprecation: invalid value'],
  ["--bcrypt-cost=x", 'invalid value "x" for flag -bcrypt-cost: parse error'],
  ["--auth-token-ttl=x", 'invalid value "x" for flag -auth-token-ttl: parse error'],
  [
    `--listen-client-urls=https://127.0.0.1:2379 ${BIND}`,
    "TLS key/cert (--cert-file, --key-file) must be provided for client url https://127.0.0.1:2379 with HTTPS scheme",
  ],
  [
    "--experimental-watch-progress-notify-interval=10",
    'invalid value "10" for flag -experimental-watch-progress-notify-interval: parse error',
  ],
  ["--config-file=/nonexistent.yml", "open /nonexistent.yml: no such file or directory"],
  ["--unsafe-no-fsync=x", 'invalid boolean value "x" for -unsafe-no-fsync: parse error'],
  ["--socket-reuse-port=x", 'invalid boolean value "x" for -socket-reuse-port: parse error'],
  ["--max-wals=-1", 'invalid value "-1" for flag -max-wals: parse error'],
  ["--auto-compaction-mode=foo", 'unknown auto-compaction-mode "foo"'],
  [
    "--auto-compaction-retention=x",
    'error parsing CompactionRetention: time: invalid duration "x"',
  ],
  ["--cipher-suites=foo", 'unexpected TLS cipher suite "foo"'],
  ["--tls-min-version=foo", 'unexpected TLS version "foo" (must be one of: TLS1.2, TLS1.3)'],
  [
    "--tls-min-version=TLS1.3 --tls-max-version=TLS1.2",
    "min version (TLS1.3) is greater than max version (TLS1.2)",
  ],
  ["--version=x", 'invalid boolean value "x" for -version: parse error'],
];

/** The flags of etcd 3.4, 3.5 and 3.6, from their help texts and sources. */
const NAMES = `
  advertise-client-urls auth-token auth-token-ttl auto-compaction-mode auto-compaction-retention
  auto-tls backend-batch-interval backend-batch-limit backend-bbolt-freelist-type bcrypt-cost
  bootstrap-defrag-threshold-megabytes cert-file cipher-suites client-cert-allowed-hostname
  client-cert-auth client-cert-file client-crl-file client-key-file compact-hash-check-time
  compaction-batch-limit compaction-sleep-interval config-file corrupt-check-time cors data-dir
  debug discovery discovery-cacert discovery-cert discovery-dial-timeout discovery-endpoints
  discovery-fallback discovery-insecure-skip-tls-verify discovery-insecure-transport
  discovery-keepalive-time discovery-keepalive-timeout discovery-key discovery-password
  discovery-proxy discovery-request-timeout discovery-srv discovery-srv-name discovery-token
  discovery-user distributed-tracing-address distributed-tracing-instance-id
  distributed-tracing-sampling-rate distributed-tracing-service-name downgrade-check-time
  election-timeout enable-distributed-tracing enable-grpc-gateway enable-log-rotation enable-pprof
  enable-v2 experimental-backend-bbolt-freelist-type
  experimental-bootstrap-defrag-threshold-megabytes experimental-compact-hash-check-enabled
  experimental-compact-hash-check-time experimental-compaction-batch-limit
  experimental-compaction-sleep-interval experimental-corrupt-check-time
  experimental-distributed-tracing-address experimental-distributed-tracing-instance-id
  experimental-distributed-tracing-sampling-rate experimental-distributed-tracing-service-name
  experimental-downgrade-check-time experimental-enable-distributed-tracing
  experimental-enable-lease-checkpoint experimental-enable-lease-checkpoint-persist
  experimental-enable-v2v3 experimental-initial-corrupt-check experimental-memory-mlock
  experimental-peer-skip-client-san-verification experimental-snapshot-catchup-entries
  experimental-stop-grpc-service-on-defrag experimental-txn-mode-write-with-shared-buffer
  experimental-warning-apply-duration experimental-warning-unary-request-duration
  experimental-watch-progress-notify-interval feature-gates force-new-cluster
  grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout heartbeat-interval
  host-whitelist initial-advertise-peer-urls initial-cluster initial-cluster-state
  initial-cluster-token initial-election-tick-advance key-file listen-client-http-urls
  listen-client-urls listen-metrics-urls listen-peer-urls log-format log-level log-outputs
  log-package-levels log-rotation-config-json logger max-concurrent-streams max-learners
  max-request-bytes max-snapshots max-txn-ops max-wals memory-mlock metrics name peer-auto-tls
  peer-cert-allowed-cn peer-cert-allowed-hostname peer-cert-file peer-client-cert-auth
  peer-client-cert-file peer-client-key-file peer-crl-file peer-key-file
  peer-skip-client-san-verification peer-trusted-ca-file pre-vote proxy proxy-dial-timeout
  proxy-failure-wait proxy-read-timeout proxy-refresh-interval proxy-write-timeout
  quota-backend-bytes raft-read-timeout raft-write-timeout self-signed-cert-validity
  snapshot-catchup-entries snapshot-count socket-reuse-address socket-reuse-port
  strict-reconfig-check tls-max-version tls-min-version trusted-ca-file unsafe-no-fsync
  v2-deprecation wal-dir warning-apply-duration warning-unary-request-duration
  watch-progress-notify-interval
`;

it("recognizes every etcd flag and its environment variable", () => {
  const unknown = NAMES.trim()
    .split(/\s+/)
    .filter((name) => !FLAG_KINDS.has(name));
  expect(unknown).toEqual([]);
});

/** The feature gates of etcd 3.7. */
const GATES = `
  CompactHashCheck FastLeaseKeepAlive InitialCorruptCheck LeaseCheckpoint LeaseCheckpointPersist
  PriorityRequest SetMemberLocalAddr StopGRPCServiceOnDefrag TxnModeWriteWithSharedBuffer
`;

describe("loadStoreSettings()", () => {
  it.each(GATES.trim().split(/\s+/))("accepts the gate %s", async (name) => {
    expect((await loadStoreSettings([`--feature-gates=${name}=true`], {})).kind).toBe("config");
  });

  it.each([
    ["--logger=capnslog", { logFormat: "console" }],
    ["--log-output=stdout", { logOutputs: ["stdout"] }],
    ["--snapshot-count=0", { snapshotCount: 10_000 }],
    ["--snapshot-catchup-entries=0", { snapshotCatchUpEntries: 5_000 }],
    ["--warning-unary-request-duration=0", { warningUnaryRequestMs: 300 }],
    ["--warning-unary-request-duration=1us", { warningUnaryRequestMs: 0.001 }],
  ])("reads %s as etcd does", async (flag, config) => {
    expect(await loadStoreSettings([flag], {})).toMatchObject({ config });
  });

  it.each([
    ["--max-snapshots=9", "--max-snapshots is deprecated in 3.6"],
    ["--v2-deprecation=gone", "--v2-deprecation is deprecated"],
    ["--bootstrap-defrag-threshold-megabytes=9", "Skipping defragmentation"],
  ])("warns about %s with etcd's words", async (flag, words) => {
    const warnings = [expect.stringContaining(words)];
    expect(await loadStoreSettings([flag], {})).toMatchObject({ warnings });
  });

  it.each(RECORDED)("rejects %s with etcd's message", async (args, refusal) => {
    const loaded = await loadStoreSettings(args.split(" "), {});
    expect(loaded).toEqual({ kind: "error", error: expect.stringContaining(refusal) });
  });
});
