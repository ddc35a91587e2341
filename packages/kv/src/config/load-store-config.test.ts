import { describe, expect, it } from "vitest";
import { loadStoreConfig } from "./load-store-config.ts";
import type { StoreConfig } from "./store-config.ts";

function config(args: readonly string[], environment = {}): StoreConfig {
  const loaded = loadStoreConfig(args, environment);
  if (loaded.kind !== "config") throw new Error(JSON.stringify(loaded));
  return loaded.config;
}

function loadError(args: readonly string[], environment = {}): string {
  const loaded = loadStoreConfig(args, environment);
  if (loaded.kind !== "error") throw new Error(`expected a refusal, got ${loaded.kind}`);
  return loaded.error;
}

describe("loadStoreConfig()", () => {
  it("has etcd's defaults when nothing is given", () => {
    const defaults = config([]);
    expect(defaults).toMatchObject({
      name: "default",
      dataDir: "default.etcd",
      advertiseClientUrls: ["http://localhost:2379"],
      initialAdvertisePeerUrls: ["http://localhost:2380"],
      initialCluster: [{ name: "default", peerUrls: ["http://localhost:2380"] }],
      initialClusterState: "new",
      initialClusterToken: "etcd-cluster",
      heartbeatIntervalMs: 100,
      electionTimeoutMs: 1000,
      snapshotCount: 10_000,
      quotaBackendBytes: 2 * 1024 ** 3,
      maxRequestBytes: 1_572_864,
      maxTxnOps: 128,
      watchProgressNotifyIntervalMs: 600_000,
      logLevel: "info",
    });
    expect(defaults.listenClientUrls).toEqual([
      { text: "http://localhost:2379", host: "localhost", port: 2379 },
    ]);
  });

  it("accepts flags with one dash, two dashes or an equals sign", () => {
    const args = ["-name", "a", "--heartbeat-interval=50", "--election-timeout", "500"];
    expect(config(args)).toMatchObject({
      name: "a",
      dataDir: "a.etcd",
      heartbeatIntervalMs: 50,
      electionTimeoutMs: 500,
    });
  });

  it("prefers a flag to its environment variable, and the variable to the default", () => {
    const environment = { ETCD_NAME: "from-env", ETCD_MAX_TXN_OPS: "7", ETCD_DATA_DIR: "" };
    const loaded = config(["--name", "from-flag"], environment);
    expect(loaded).toMatchObject({ name: "from-flag", maxTxnOps: 7, dataDir: "from-flag.etcd" });
  });

  it("reads etcd's TLS file flags for clients and for peers", () => {
    const clientFiles = ["--cert-file=c", "--key-file=k", "--trusted-ca-file=a"];
    const peerFiles = ["--peer-cert-file=pc", "--peer-key-file=pk"];
    // A boolean flag does not consume the next word.
    const loaded = config(["--client-cert-auth", ...clientFiles, ...peerFiles]);
    expect(loaded.clientTls).toEqual({ certFile: "c", keyFile: "k", trustedCaFile: "a" });
    expect(loaded.peerTls).toEqual({ certFile: "pc", keyFile: "pk" });
    expect(config(["--client-cert-auth=false"]).clientTls).toBeUndefined();
    const urls = "http://127.0.0.1:1,HTTPS://127.0.0.1:1/";
    const listening = config([
      ...clientFiles,
      `--listen-client-urls=${urls}`,
      "--advertise-client-urls=http://a:1",
    ]);
    expect(listening.listenClientUrls.map(({ text }) => text)).toEqual([
      "http://127.0.0.1:1",
      "https://127.0.0.1:1",
    ]);
  });

  it("reads the flags for allowed names, CRLs and self-signed certificates", () => {
    const files = ["--peer-cert-file=c", "--peer-key-file=k", "--peer-trusted-ca-file=a"];
    const rules = ["--peer-crl-file=r", "--peer-cert-allowed-cn=m1,m2"];
    const loaded = config([...files, ...rules, "--auto-tls", "--data-dir=/d"]);
    expect(loaded.peerTls).toMatchObject({ crlFile: "r", allowedCommonNames: ["m1", "m2"] });
    expect(loaded.clientTls).toEqual({
      certFile: "/d/fixtures/client/cert.pem",
      keyFile: "/d/fixtures/client/key.pem",
      selfSignedYears: 1,
    });
    expect(loaded.tlsProtocol).toEqual({ minVersion: "TLSv1.2" });
    const ciphers = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305";
    expect(config([`--cipher-suites=${ciphers}`]).tlsProtocol).toEqual({
      minVersion: "TLSv1.2",
      ciphers: "ECDHE-RSA-AES128-GCM-SHA256:ECDHE-RSA-CHACHA20-POLY1305",
    });
  });

  it("allows a guarded prefix only if the TLS settings prevent clients from bypassing the guard", () => {
    const client = ["--cert-file=c", "--key-file=k", "--trusted-ca-file=a"];
    const peerFiles = ["--peer-cert-file=c", "--peer-key-file=k"];
    const peer = [...peerFiles, "--listen-peer-urls=https://127.0.0.1:2380"];
    const prefix = "--experimental-guarded-prefix=/registry/";
    const trusted = [...peer, "--peer-trusted-ca-file=a"];
    expect(config([prefix, ...client, ...trusted]).guardedPrefix).toBe("/registry/");
    expect(loadError([prefix])).toContain("needs --trusted-ca-file");
    expect(loadError([prefix, ...client])).toContain(
      "needs https in --listen-peer-urls, which has http://localhost:2380",
    );
    expect(loadError([prefix, ...client, ...peer])).toContain("needs --peer-trusted-ca-file");
  });

  it("reads the gRPC transport, and defaults to the built-in one", () => {
    expect(config([]).transport).toBe("http2");
    expect(config(["--experimental-transport=grpc-js"]).transport).toBe("grpc-js");
    expect(config([], { ETCD_EXPERIMENTAL_TRANSPORT: "grpc-js" }).transport).toBe("grpc-js");
  });

  it("reads the corruption check flags under their etcd 3.5 and 3.6 names", () => {
    expect(config([]).corruptCheck).toBeUndefined();
    const initial = { isInitial: true, intervalMs: 0, compactionMs: 0 };
    expect(config(["--experimental-initial-corrupt-check"]).corruptCheck).toEqual(initial);
    const gates = "--feature-gates=InitialCorruptCheck=true,CompactHashCheck=true";
    expect(config([gates, "--corrupt-check-time=4h"]).corruptCheck).toEqual({
      isInitial: true,
      intervalMs: 14_400_000,
      compactionMs: 60_000,
    });
    const old = ["--experimental-compact-hash-check-enabled"];
    const every = "--experimental-compact-hash-check-time";
    expect(config([...old, `${every}=5s`]).corruptCheck?.compactionMs).toBe(5_000);
    expect(loadError([`${every}=0s`])).toBe("--compact-hash-check-time must be >0 (set to 0s)");
  });

  it("parses three initial members, including one with two URLs", () => {
    const loaded = config([
      "--name=b",
      "--initial-advertise-peer-urls=http://127.0.0.1:4,http://127.0.0.1:2",
      "--initial-cluster=a=http://h1:1,b=http://127.0.0.1:2,c=http://[::1]:3,b=http://127.0.0.1:4",
    ]);
    expect(loaded.initialCluster).toEqual([
      { name: "a", peerUrls: ["http://h1:1"] },
      { name: "b", peerUrls: ["http://127.0.0.1:2", "http://127.0.0.1:4"] },
      { name: "c", peerUrls: ["http://[::1]:3"] },
    ]);
  });

  it.each([
    [["--foo"], "flag provided but not defined: -foo"],
    [["extra"], "'extra' is not a valid flag"],
    [["--name"], "flag needs an argument: -name"],
    [["--auto-tls", "--self-signed-cert-validity=0"], "expected a number from 1 to 100"],
    [
      ["--tls-min-version=TLS1.1"],
      'unexpected TLS version "TLS1.1" (must be one of: TLS1.2, TLS1.3)',
    ],
    [
      ["--tls-min-version=TLS1.3", "--tls-max-version=TLS1.2"],
      "min version (TLS1.3) is greater than max version (TLS1.2)",
    ],
    [
      ["--tls-min-version=TLS1.3", "--cipher-suites=TLS_AES_128_GCM_SHA256"],
      "cipher suites cannot be configured when only TLS1.3 is enabled",
    ],
    [["--cipher-suites=TLS_NONE"], 'unexpected TLS cipher suite "TLS_NONE"'],
    [
      ["--cipher-suites=TLS_RSA_WITH_RC4_128_SHA"],
      "none of the TLS cipher suites TLS_RSA_WITH_RC4_128_SHA",
    ],
    [["--peer-client-cert-file=x"], "must both be present or both absent [cert: x, key: ]"],
    [
      ["--peer-cert-allowed-cn=a,b", "--peer-cert-allowed-hostname=c"],
      "are mutually exclusive (cns=a,b, hostnames=c)",
    ],
    [["--heartbeat-interval", "abc"], 'invalid value "abc" for flag -heartbeat-interval'],
    [["--listen-peer-urls", "foo"], "URL scheme must be http, https, unix, or unixs: foo"],
    [["--listen-peer-urls", "unix://"], "URL has no path of a socket: unix://"],
    [
      ["--listen-peer-urls", "https://127.0.0.1:1"],
      "(--peer-cert-file, --peer-key-file) must be provided for peer url https://127.0.0.1:1",
    ],
    [
      ["--listen-metrics-urls", "https://127.0.0.1:1"],
      "(--cert-file, --key-file) must be provided for metrics secure url https://127.0.0.1:1",
    ],
    [["--cert-file=x"], "--cert-file and --key-file must both be present [cert: x, key: ]"],
    [["--peer-trusted-ca-file=x"], "--peer-cert-file and --peer-key-file must both be present"],
    [["--client-cert-auth"], "--client-cert-auth needs --trusted-ca-file"],
    [
      ["--client-cert-allowed-cn=a", "--auto-tls"],
      "--client-cert-allowed-cn needs --trusted-ca-file",
    ],
    [
      ["--peer-cert-allowed-hostname=a"],
      "--peer-cert-allowed-hostname needs --peer-trusted-ca-file",
    ],
    [
      ["--client-crl-file=r", "--cert-file=c", "--key-file=k"],
      "--client-crl-file needs --trusted-ca-file",
    ],
    [
      ["--peer-client-cert-auth", "--listen-peer-urls=http://0.0.0.0:2380"],
      "--peer-client-cert-auth is set, but --listen-peer-urls has http://0.0.0.0:2380, expected https",
    ],
    [["--peer-client-cert-auth=maybe"], "expected true or false"],
    [["--listen-peer-urls", "http://127.0.0.1"], 'does not have the form "host:port"'],
    [["--listen-peer-urls", "http://127.0.0.1:1/x"], "URL must not contain a path"],
    [["--listen-peer-urls", "http://127.0.0.1:70000"], "URL port is 70000"],
    [["--listen-peer-urls", "http://example.org:1"], "expected IP in URL for binding"],
    [["--listen-client-urls", "http://127.0.0.1:1"], "--advertise-client-urls is required"],
    [["--initial-cluster-state", "foo"], "expected one of new, existing"],
    [["--initial-cluster", "garbage"], '(in "garbage", expected name=URL)'],
    [["--initial-cluster", "b=http://h:1"], 'couldn\'t find local name "default"'],
    [
      ["--initial-cluster", "default=http://h:1"],
      "missing from --initial-advertise-peer-urls=http://localhost:2380",
    ],
    [["--election-timeout", "499"], "should be at least as 5 times as --heartbeat-interval[100ms]"],
    [["--election-timeout", "60000"], "is too long, and should be set less than 50000ms"],
    [["--heartbeat-interval", "0"], "--heartbeat-interval must be >0"],
    [["--max-txn-ops", "0"], "--max-txn-ops is 0, expected a number from 1"],
    [["--log-level", "chatty"], "expected one of debug, info, warn, error"],
    [["--experimental-transport", "pigeon"], "expected one of http2, grpc-js"],
    [["--watch-progress-notify-interval", "10"], "expected a duration such as 500ms"],
    [["--watch-progress-notify-interval", "10ms"], "expected at least 100ms"],
  ])("rejects %j with an explanation", (args, sentence) => {
    expect(loadError(args)).toContain(sentence);
  });

  it("rejects two members with the same peer URL", () => {
    const args = [
      "--initial-cluster=default=http://h:1,b=http://h:1",
      "--initial-advertise-peer-urls=http://h:1",
    ];
    expect(loadError(args)).toContain("has duplicate url http://h:1");
    const secure = "--initial-cluster=default=http://h:1,b=https://h:1";
    expect(loadError([secure, ...args.slice(1)])).toContain("has duplicate url https://h:1");
  });

  it("takes a joining member's peer URLs from its entry in --initial-cluster", () => {
    const row = "--initial-cluster=a=http://h:1,default=http://h:3,default=http://h:2";
    const joining = [row, "--initial-cluster-state=existing"];
    const peerUrls = ["http://h:2", "http://h:3"];
    expect(config(joining).initialAdvertisePeerUrls).toEqual(peerUrls);
    const other = "--initial-advertise-peer-urls=http://other:1";
    expect(config([...joining, other]).initialAdvertisePeerUrls).toEqual(peerUrls);
    expect(loadError([row])).toContain("missing from --initial-advertise-peer-urls");
  });

  it("names the variable when the value came from the environment", () => {
    const sentence = loadError([], { ETCD_HEARTBEAT_INTERVAL: "zz" });
    expect(sentence).toContain('invalid value "zz" for ETCD_HEARTBEAT_INTERVAL');
  });

  it("warns of variables that it does not know", () => {
    const loaded = loadStoreConfig([], { ETCD_FOO: "1", ETCDCTL_API: "3", PATH: "/bin" });
    expect(loaded).toMatchObject({ warnings: ["unrecognized environment variable ETCD_FOO"] });
  });

  it("reads durations as Go writes them", () => {
    const of = (text: string): number =>
      config(["--watch-progress-notify-interval", text]).watchProgressNotifyIntervalMs;
    expect([of("1h30m"), of("500ms"), of("1.5s")]).toEqual([5_400_000, 500, 1_500]);
  });
});
