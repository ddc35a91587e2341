// @ts-check
/**
 * The promises for Windows, on the clone's bundled program. The suite uses node:test and no other
 * program, so it runs under Wine, on Windows, and on a Linux without a shell.
 */
import assert from "node:assert/strict";
import fs from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { after, describe, it } from "node:test";
import { BUNDLE, eventually, sagong, startNode, startSagong } from "./program.mjs";

const { connectStore } = await import(new URL("client.js", BUNDLE).href);
const TESTING = new URL("testing.js", BUNDLE).href;
const onWindows = { skip: process.platform !== "win32" && "only Windows has no pods" };
const WRITERS = 4;
const WRITES_PER_PHASE = 100;
const DEPLOYMENT = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 3
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: web, image: nginx }] }
`;

const folder = fs.mkdtempSync(join(tmpdir(), "sagong (사공) "));
process.once("exit", () => fs.rmSync(folder, { recursive: true, maxRetries: 10 }));

// Some modules have a fallback in JavaScript, which would hide a missing build.
await it("the native modules load", () => {
  for (const name of ["@node-rs/crc32", "bcrypt", "classic-level", "msgpackr-extract"])
    assert.ok(createRequire(import.meta.url)(name));
});

await describe("three store members", () => {
  const indexes = [0, 1, 2];
  const clientUrl = (/** @type {number} */ i) => `http://127.0.0.1:${15_379 + 100 * i}`;
  const peerUrl = (/** @type {number} */ i) => `http://127.0.0.1:${15_380 + 100 * i}`;
  const startMember = (/** @type {number} */ i) =>
    startSagong([
      "store",
      `--name=m${i}`,
      `--data-dir=${join(folder, `m${i}`)}`,
      `--listen-client-urls=${clientUrl(i)}`,
      `--advertise-client-urls=${clientUrl(i)}`,
      `--listen-peer-urls=${peerUrl(i)}`,
      `--initial-advertise-peer-urls=${peerUrl(i)}`,
      `--initial-cluster=${indexes.map((one) => `m${one}=${peerUrl(one)}`).join()}`,
      "--snapshot-count=20",
      "--snapshot-catchup-entries=10",
    ]);
  const members = indexes.map(startMember);
  const clients = indexes.map((i) => connectStore({ endpoints: [clientUrl(i)] }));
  /** @type {string[]} */
  const acknowledged = [];
  const expectAllWrites = async () => {
    for (const client of clients) {
      await eventually(() => client.get("any"));
      const values = await Promise.all(acknowledged.map((key) => client.get(key)));
      assert.deepEqual(values, acknowledged, members.map(({ said }) => said()).join("\n"));
    }
  };
  after(() => Promise.all([...clients.map((one) => one.close()), ...members.map((m) => m.kill())]));

  void it("lose no acknowledged write when the leader is killed", async () => {
    const leader = await eventually(async () => {
      const statuses = await Promise.all(clients.map((client) => client.admin.status()));
      assert.equal(statuses.filter(({ isLeader }) => isLeader).length, 1);
      return statuses.findIndex(({ isLeader }) => isLeader);
    });
    const store = connectStore({ endpoints: indexes.map(clientUrl) });
    const writing = new AbortController();
    const writers = Array.from({ length: WRITERS }, async (_, writer) => {
      for (let n = 0; !writing.signal.aborted; n++) {
        const key = `key-${writer}-${n}`;
        // A write that fails during the election promises nothing.
        await store.put(key, key).then(() => acknowledged.push(key), String);
      }
    });
    const awaitMoreWrites = (count = acknowledged.length + WRITES_PER_PHASE) =>
      eventually(() => assert.ok(acknowledged.length >= count));
    try {
      await awaitMoreWrites();
      await members[leader]?.kill();
      await awaitMoreWrites();
    } finally {
      writing.abort();
      await Promise.all(writers);
      await store.close();
    }
    const restarted = (members[leader] = startMember(leader));
    await expectAllWrites();
    // The installation of a snapshot renames the folder of the database.
    assert.match(restarted.said(), /installing an image/);
  });

  void it("keep their data when all are killed, and LevelDB's log ends in a torn record", async () => {
    await Promise.all(members.map((member) => member.kill()));
    const database = join(folder, "m0", "member", "store");
    const log = fs.readdirSync(database).findLast((name) => name.endsWith(".log")) ?? "";
    fs.appendFileSync(join(database, log), "torn record");
    for (const i of indexes) members[i] = startMember(i);
    await expectAllWrites();
  });

  void it("refuse a second process on a member's folder", async () => {
    const ports = [
      "--listen-client-urls=http://127.0.0.1:0",
      "--advertise-client-urls=http://127.0.0.1:0",
      "--listen-peer-urls=http://127.0.0.1:0",
    ];
    const args = ["store", `--data-dir=${join(folder, "m0")}`, ...ports];
    assert.match(await sagong(args, { code: 1 }), /another process uses it/);
  });

  void it("save a snapshot and restore it", async () => {
    const [file, restored] = [join(folder, "saved.db"), join(folder, "restored")];
    await sagong(["kv", "snapshot", "save", file, `--endpoints=${clientUrl(0)}`]);
    await sagong(["kv", "snapshot", "restore", file, `--data-dir=${restored}`]);
    assert.ok(fs.existsSync(join(restored, "member", "identity.json")));
  });
});

await describe("sagong start", () => {
  const cwd = join(folder, "project");
  const nodes = onWindows.skip ? ["--nodes=0", "--simulated-nodes=1"] : [];
  const start = ["start", "--port-offset=12000", ...nodes];
  const manifest = join(cwd, "web.yaml");
  fs.mkdirSync(cwd);
  fs.writeFileSync(manifest, DEPLOYMENT.replaceAll("\n", "\r\n"));
  const cluster = startSagong(start, { cwd });
  after(() => cluster.kill());

  void it("makes a deployment ready on a simulated node", async () => {
    await eventually(() =>
      assert.match(cluster.said(), /The cluster is ready[^]*simulated +1 node/),
    );
    await sagong(["apply", "-f", manifest], { cwd });
    assert.match(await sagong(["rollout", "status", "deployment/web"], { cwd }), /rolled out/);
  });

  void it("answers kv", async () => {
    await sagong(["kv", "put", "greeting", "안녕"], { cwd });
    assert.equal(await sagong(["kv", "get", "greeting"], { cwd }), "greeting\n안녕\n");
  });

  void it("answers plan, with a list of paths in KUBECONFIG", async () => {
    fs.writeFileSync(manifest, DEPLOYMENT.replace("replicas: 3", "replicas: 5"));
    const KUBECONFIG = [join(folder, "none"), join(cwd, ".sagong", "kubeconfig")].join(delimiter);
    const plan = await sagong(["plan", "-f", manifest], { cwd: folder, env: { KUBECONFIG } });
    assert.match(plan, /spec.replicas: 3 → 5/);
  });

  void it("answers why, with the kubeconfig in the user's profile", async () => {
    fs.mkdirSync(join(folder, ".kube"));
    fs.copyFileSync(join(cwd, ".sagong", "kubeconfig"), join(folder, ".kube", "config"));
    const env = { [onWindows.skip ? "HOME" : "USERPROFILE"]: folder };
    assert.match(await sagong(["why", "deployment/web"], { cwd: folder, env }), /all 3 pods ready/);
  });

  void it("answers mcp", async () => {
    const server = startSagong(["mcp"], { cwd });
    const send = (/** @type {object} */ message) =>
      server.child.stdin.write(`${JSON.stringify({ jsonrpc: "2.0", ...message })}\n`);
    const clientInfo = { name: "suite", version: "1" };
    const params = { protocolVersion: "2025-06-18", capabilities: {}, clientInfo };
    send({ id: 1, method: "initialize", params });
    send({ method: "notifications/initialized" });
    send({ id: 2, method: "tools/call", params: { name: "get", arguments: { type: "pods" } } });
    await eventually(() => assert.match(server.said(), /"id":2/)).finally(() =>
      server.child.stdin.end(),
    );
    assert.match(server.said(), /web-\w+-\w+/);
    assert.equal(await server.ended, 0);
  });

  void it("refuses a second cluster on the folder", async () => {
    assert.match(await sagong(start, { cwd, code: 1 }), /runs a cluster on it/);
  });

  void it("refers to WSL for real nodes", onWindows, async () => {
    assert.match(await sagong(["start", "--nodes=1"], { cwd: folder, code: 1 }), /wsl --install/);
  });

  void it("stops in order, although a reader has the lock file open for a moment", async () => {
    const lock = fs.openSync(join(cwd, ".sagong", "lock"), "r");
    const stopped = sagong(["stop"], { cwd });
    // The next content of the lock waits beside it for the rename.
    const isRenaming = () => fs.existsSync(join(cwd, ".sagong", `lock.${cluster.child.pid}`));
    await eventually(() => assert.ok(isRenaming() || cluster.said().includes("Stopping")));
    fs.closeSync(lock);
    await stopped;
    assert.equal(await cluster.ended, 0, cluster.said());
    assert.match(fs.readFileSync(join(cwd, ".sagong/log/store-1.log"), "utf8"), /stopped/);
  });
});

await describe("startCluster()", () => {
  const settings = onWindows.skip ? { nodes: 0, simulatedNodes: 2 } : { simulatedNodes: 2 };

  void it("makes a deployment ready on simulated nodes, and removes its folder", async () => {
    const { startCluster } = await import(TESTING);
    const cluster = await startCluster(settings);
    try {
      await cluster.apply(DEPLOYMENT);
      const { status } = await cluster.ready("deployment/web", { timeoutMs: 120_000 });
      assert.equal(status.readyReplicas, 3);
    } finally {
      await cluster.stop();
    }
    assert.equal(fs.existsSync(dirname(cluster.kubeconfig)), false);
  });

  void it("warns that pods do not run, and leaves nothing after a kill", onWindows, async () => {
    const test = startNode([
      "--input-type=module",
      "--eval",
      `
      const { startCluster } = await import(${JSON.stringify(TESTING)});
      console.log("kubeconfig:", (await startCluster()).kubeconfig);`,
    ]);
    const [, kubeconfig = ""] = await eventually(
      () => /kubeconfig: (.*)\n/.exec(test.said()) ?? assert.fail(test.said()),
    ).finally(test.kill);
    assert.match(test.said(), /Pods become ready here without running/);
    await eventually(() => assert.equal(fs.existsSync(dirname(kubeconfig)), false));
  });
});
