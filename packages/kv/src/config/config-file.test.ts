import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { loadStoreSettings } from "./load-store-config.ts";

let folder: string;
let path: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "sagong-config-"));
  path = join(folder, "etcd.yml");
});
afterAll(() => rm(folder, { recursive: true }));

async function load(content: string | Uint8Array, args: readonly string[] = []) {
  await writeFile(path, content);
  return await loadStoreSettings([`--config-file=${path}`, ...args], { ETCD_NAME: "variable" });
}

/** Lines as in the sample that comes with etcd: keys without a value, sections, lists. */
const SAMPLE = `# Human-readable name for this member.
name: 'm1'
data-dir:
snapshot-count: 10000
heartbeat-interval: 50
election-timeout: 500
grpc-keepalive-interval: 3000000000
listen-client-urls: http://127.0.0.1:12379,http://127.0.0.1:22379
advertise-client-urls: http://127.0.0.1:12379
cors:
discovery:
discovery-fallback: 'proxy'
strict-reconfig-check: false
enable-pprof: true
proxy: off
client-transport-security:
  cert-file: "/c.crt"
  key-file: /c.key
  client-cert-auth: true
  trusted-ca-file: /ca.crt
peer-transport-security:
  cert-file:
  client-cert-auth: false
socket-options:
  reuse-address: true
log-level: debug
logger: zap
log-outputs: [stdout, /tmp/etcd.log]
`;

describe("loadStoreSettings() with a configuration file", () => {
  it("reads a file whose lines end with CR", async () => {
    expect(await load(SAMPLE.replaceAll("\n", "\r"))).toMatchObject({ config: { name: "m1" } });
  });

  it.each([
    ["```yaml\nname: a\n```\n", "line 1, column 1: there is Markdown's mark of a code block"],
    ["name: a\ndata-dir:\u00A0/data\n", "line 2, column 10: there is a no-break space"],
  ])("reports the error in the pasted text %j", async (text, sentence) => {
    const outcome = await load(text).then((loaded) => JSON.stringify(loaded), String);
    expect(outcome).toContain(sentence);
  });

  it("reads etcd's keys and sections, and ignores flags and environment variables", async () => {
    const loaded = await load(SAMPLE, ["--name=flag"]);
    expect(loaded).toMatchObject({
      kind: "config",
      config: {
        name: "m1",
        dataDir: "m1.etcd",
        heartbeatIntervalMs: 50,
        grpcKeepalive: { silenceMs: 3_000 },
        listenClientUrls: [{ port: 12_379 }, { port: 22_379 }],
        strictReconfigCheck: false,
        enablePprof: true,
        clientTls: { certFile: "/c.crt", keyFile: "/c.key", trustedCaFile: "/ca.crt" },
        peerTls: undefined,
        logLevel: "debug",
        logOutputs: ["stdout", "/tmp/etcd.log"],
      },
    });
    expect(loaded.kind === "config" && loaded.warnings[0]).toContain(
      "other configuration command line flags and environment variables will be ignored",
    );
  });

  it("reads the nested sections of the discovery service", async () => {
    const loaded = await load(`discovery-config:
      token: t
      client:
        endpoints: [a:1, b:2]
        request-timeout: 3000000000
        secure: {cacert: /ca.crt, insecure-transport: false}
        auth: {username: ada, password: p}`);
    const discovery = {
      token: "t",
      urls: ["https://a:1", "https://b:2"],
      requestTimeoutMs: 3_000,
      caFile: "/ca.crt",
      user: { name: "ada", password: "p" },
    };
    expect(loaded).toMatchObject({ config: { discovery } });
  });

  it("reads the same settings from a file saved on Windows", async () => {
    const clean = await load(SAMPLE);
    const marked = `\uFEFF${SAMPLE.replaceAll("\n", "\r\n")}`;
    expect(await load(marked)).toEqual(clean);
    expect(await load(Buffer.from(marked, "utf16le"))).toEqual(clean);
    expect(await load(Buffer.from(marked, "utf16le").swap16())).toEqual(clean);
  });

  it("also finds the file through its environment variable", async () => {
    await writeFile(path, "name: from-file");
    const loaded = await loadStoreSettings([], { ETCD_CONFIG_FILE: path });
    expect(loaded).toMatchObject({ config: { name: "from-file" } });
  });

  it.each([
    ["heartbeat: 5", 'unknown key "heartbeat" in '],
    ["peer-transport-security: {cert: x}", 'unknown key "peer-transport-security.cert" in '],
    ["peer-transport-security: x", "invalid peer-transport-security in "],
    ["heartbeat-interval: soon", 'invalid value "soon" for heartbeat-interval in '],
    ["name: {a: b}", "name has a section, expected a value"],
    ["- name", "has no settings, expected lines such as name: a"],
    ["name: 'a", "error converting "],
    [Buffer.from("name: Grüße", "latin1"), "line 1 is not UTF-8: save the file as UTF-8"],
  ])("refuses %s", async (content, error) => {
    expect(await load(content)).toEqual({ kind: "error", error: expect.stringContaining(error) });
  });

  it("treats an empty file as no settings", async () => {
    expect(await load("# nothing\n")).toMatchObject({ config: { name: "default" } });
  });
});
