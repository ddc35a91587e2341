/**
 * Sends images to real node agents through a real API server. Each node has its own image store.
 * The tests build on each other.
 */
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { join } from "node:path";
import { NODE_ADD_ONS } from "@sagong/addons/node";
import { NAMESPACES, NODES, PODS } from "@sagong/api";
import { isReady } from "@sagong/api/types";
import { hasImage, sendImages } from "@sagong/apps/deploy";
import { seededRandom, silentLogger } from "@sagong/base";
import { readStream, realClock } from "@sagong/base/real";
import { requestAgent } from "@sagong/client/agent";
import { ApiCalls } from "@sagong/client/objects";
import type { KeyPair } from "@sagong/client/pki";
import { findKubeconfig, type Kubeconfig, RestConnection } from "@sagong/client/rest";
import { type NodeAgent, startNodeAgent } from "@sagong/node";
import { buildImage, hostPlatform, ImageStore, type Platform } from "@sagong/node/images";
import { openNodeRuntime } from "@sagong/node/runtime";
import { missingForImages, writeShellRoot } from "@sagong/node/testing";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { namespaceFactory, type ObjectsCluster, openObjectsCluster } from "./objects-cluster.ts";

const missing = missingForImages(process.env);
const title = missing === undefined ? "sendImages()" : `sendImages() (skipped: ${missing})`;
const HOST = "127.0.0.1";
const MIB = 1024 * 1024;
const WAIT = { timeout: 30_000, interval: 20 };
const around = { clock: realClock(), random: seededRandom(1), logger: silentLogger };
const { signal } = new AbortController();

describe.skipIf(missing !== undefined)(title, { timeout: 60_000 }, () => {
  const agents = new Map<string, NodeAgent>();
  let cluster: ObjectsCluster;
  let admin: Kubeconfig;
  let store: ImageStore;
  let own = "";
  let foreign = "";
  let reference = "";

  const storeOf = (node: string): string => join(cluster.dir, node, "images");

  async function startNode(nodeName: string): Promise<void> {
    const dataDir = join(cluster.dir, nodeName);
    const podCidr = `127.194.${nodeName.charCodeAt(0)}.0/24`;
    const place = { rootDir: join(dataDir, "runtime"), imageDir: storeOf(nodeName), podCidr };
    const runtime = await openNodeRuntime({ ...place, kind: "oci" }, around);
    const { pki } = cluster.api;
    const tls = { ...(await pki.nodeCertificate(nodeName, [HOST])), ca: pki.ca };
    const options = { nodeName, dataDir, address: HOST, port: 0, tls, podCidr, hostEnv: {} };
    const agent = await startNodeAgent(
      { ...options, agentVersion: "0.0.0", shutdownGraceMs: 2_000 },
      { addOns: NODE_ADD_ONS, ...around, client: cluster.client, runtime },
    );
    agents.set(nodeName, agent);
    // The agent creates its node first, and reports the status afterwards.
    await vi.waitFor(async () => {
      expect(isReady(await cluster.client.get(NODES, { name: nodeName }))).toBe(true);
    }, WAIT);
  }

  async function removeNode(name: string): Promise<void> {
    await agents.get(name)?.close();
    agents.delete(name);
    await cluster.client.delete(NODES, { name });
  }

  /** Builds an image from the shell's image and a layer of random bytes. */
  async function build(name: string, bytes: number, platform?: Platform): Promise<void> {
    const folder = join(cluster.dir, "contexts", name);
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, "data"), randomBytes(bytes));
    const shell = platform ? undefined : await store.find("docker.io/library/shell:latest");
    const base = shell && (await store.readImage(shell.target, hostPlatform(), "shell"));
    await buildImage(store, name, { folder, base, platform, config: { Cmd: ["sleep", "100"] } });
  }

  function callsOf(config: Kubeconfig): ApiCalls {
    const connection = new RestConnection(config);
    onTestFinished(() => connection.close());
    return new ApiCalls(connection, { onWarning: () => {}, signal });
  }

  async function send(name: string, config = admin): Promise<{ sent: string; said: string }> {
    let said = "";
    const io = { env: {}, err: (text: string) => void (said += text) };
    const session = { calls: callsOf(config), clock: around.clock, namespace: own, signal };
    const references = await sendImages(session, [name], io, store.dir);
    return { sent: references.get(name) ?? "", said };
  }

  /** Resolves with `running`, or with the message of the waiting container. */
  async function runPod(name: string, image: string, namespace = own): Promise<string> {
    const spec = { nodeName: "d", containers: [{ name: "main", image }] };
    await cluster.client.create(PODS, { metadata: { namespace, name }, spec });
    return vi.waitFor(async () => {
      const { status } = await cluster.client.get(PODS, { namespace, name });
      const { running, waiting } = status?.containerStatuses?.[0]?.state ?? {};
      if (running) return "running";
      expect(waiting?.reason).toMatch(/ErrImage|ImagePull/);
      return waiting?.message ?? "";
    }, WAIT);
  }

  async function askAgent(path: string, as: KeyPair): Promise<string> {
    const port = agents.get("a")?.port ?? 0;
    const agent = { nodeName: "a", host: HOST, port, isKubelet: false, hasNewProtocols: true };
    const request = { ...agent, path, method: "POST", signal };
    const { answer } = await requestAgent(request, { ...as, ca: cluster.api.pki.ca });
    return `${answer.statusCode} ${(await readStream(answer, MIB)).toString()}`;
  }

  beforeAll(async () => {
    cluster = await openObjectsCluster();
    admin = findKubeconfig({ kubeconfig: cluster.kubeconfig, context: undefined, env: {} });
    const newNamespace = namespaceFactory(cluster);
    own = (await newNamespace()).namespace;
    foreign = (await newNamespace()).namespace;
    store = await ImageStore.open(storeOf("laptop"), around.clock);
    writeShellRoot(join(cluster.dir, "root"));
    await buildImage(store, "shell", { folder: join(cluster.dir, "root"), config: {} });
    await build("web:1", 1000);
  }, 60_000);

  afterAll(async () => {
    await Promise.all([...agents.values()].map((agent) => agent.close()));
    await cluster.close();
  }, 60_000);

  it("advises a registry if no node has Sagong's own runtime", async () => {
    await expect(send("web:1")).rejects.toThrow(/Push the image to a registry/);
    await cluster.client.delete(NODES, { name: "node-1" });
  });

  it("uploads an image once, and three nodes have it afterwards", async () => {
    await Promise.all(["a", "b", "c"].map(startNode));
    const { sent, said } = await send("web:1");
    reference = sent;
    expect(sent).toMatch(new RegExp(`^sagong.alt/${own}/web@sha256:[a-f0-9]{64}$`));
    expect(said).toMatch(/^Sending web:1 to a: [\d.]+ MB\nImage web:1 is on a, b, c\n$/);
    for (const node of ["a", "b", "c"])
      expect(readFileSync(join(storeOf(node), "index.json"), "utf8")).toContain(sent);
  });

  it("tells whether the nodes still have an image", async () => {
    const session = { calls: callsOf(admin), clock: around.clock, namespace: own, signal };
    expect(await hasImage(session, reference, store.dir)).toBe(true);
    expect(await hasImage(session, reference.replace(/\w{64}$/, "0".repeat(64)), store.dir)).toBe(
      false,
    );
  });

  it("sends only the missing layer, and nothing the second time", async () => {
    await build("web:2", 1000);
    expect((await send("web:2")).said).toMatch(/^Sending web:2 to a: [\d.]+ kB\n/);
    expect((await send("web:2")).said).toBe("Image web:2 is on a, b, c\n");
  });

  it("resumes an upload after a cut connection, beyond the API server's limit of 3 MiB", async () => {
    await build("web:3", 5 * MIB);
    const incoming = join(storeOf("a"), "incoming");
    const line = await openLineThatBreaks(Number(new URL(admin.server).port), () => {
      const sizes = readdirSync(incoming).map((name) => statSync(join(incoming, name)).size);
      expect(Math.max(...sizes)).toBeGreaterThan(3.5 * MIB);
    });
    const { said } = await send("web:3", { ...admin, server: `https://${HOST}:${line}` });
    const [all = 0, rest = 0] = [...said.matchAll(/: ([\d.]+) MB/g)].map(([, mb]) => Number(mb));
    expect(said).toContain("Sending to a was interrupted");
    expect(rest).toBeLessThan(all / 2);
    expect(said).toContain("Image web:3 is on a, b, c");
    expect(readdirSync(incoming)).toEqual([]);
  });

  it("refuses an image for another processor", async () => {
    await build("other:1", 10, { os: "linux", architecture: "s390x" });
    await expect(send("other:1")).rejects.toThrow(/made for linux\/s390x, but the servers have/);
  });

  it("lets only registered nodes and administrators read, and only administrators write", async () => {
    const { pki } = cluster.api;
    const digest = reference.slice(reference.indexOf("@") + 1);
    const read = `/images/read?image=${reference}&digest=${digest}&offset=0`;
    const node = await pki.nodeCertificate("b", [HOST]);
    const user = await pki.clientCertificate("ann", { commonName: "ann", organization: "team" });
    expect(await askAgent(read, node)).toMatch(/^200 .*"layers"/);
    expect(await askAgent(`/images/commit?image=${reference}`, node)).toMatch(/^403/);
    expect(await askAgent(read, await pki.nodeCertificate("gone", [HOST]))).toMatch(/^403/);
    expect(await askAgent(read, user)).toMatch(/^403/);
    expect(await askAgent(read, { cert: "", key: "" })).toMatch(/^401/);
    const asUser = { ...admin, certData: user.cert, keyData: user.key };
    await expect(send("web:1", asUser)).rejects.toThrow(/only administrators of the cluster may/);
    // `get nodes/proxy` must not be enough.
    const path = `/api/v1/nodes/a/proxy${read}`;
    await expect(callsOf(admin).send({ method: "GET", path })).rejects.toThrow(/expected POST/);
  });

  it("gives no blob that is not a part of the named image", async () => {
    const { target } = (await store.find("docker.io/library/web:2")) ?? {};
    const node = await cluster.api.pki.nodeCertificate("b", [HOST]);
    const path = `/images/read?image=${reference}&digest=${target?.digest}&offset=0`;
    expect(await askAgent(path, node)).toMatch(/^404/);
  });

  it("skips a node that does not answer, with a warning", async () => {
    const { status } = await cluster.client.get(NODES, { name: "a" });
    await removeNode("a");
    const Port = await listen(createServer((socket) => socket.on("error", () => {}).resume()));
    const dead = { ...status, daemonEndpoints: { kubeletEndpoint: { Port } } };
    await cluster.client.create(NODES, { metadata: { name: "a" }, status: dead });
    const { said } = await send("web:1");
    expect(said).toBe("Warning: Node a is skipped: it does not answer\nImage web:1 is on b, c\n");
  });

  it("lets a node that joins later fetch the image for a pod, after the first node is gone", async () => {
    await startNode("d");
    expect(await runPod("web", reference)).toBe("running");
  });

  it("keeps the image from pods of other namespaces, also by its digest and its id", async () => {
    const manifest = readFileSync(store.blobs.path(reference.split("@")[1] ?? ""), "utf8");
    const id: string = JSON.parse(manifest).config.digest;
    expect(await runPod("by-name", reference, foreign)).toContain(
      `Only pods of the namespace ${own} may use this image`,
    );
    expect(await runPod("by-digest", reference.replace(own, foreign), foreign)).toMatch(
      /No node can provide the image: node a does not answer .*; node b does not have it; node c/,
    );
    const containers = [{ name: "main", image: id, imagePullPolicy: "Never" }];
    const key = { namespace: foreign, name: "by-id" };
    await cluster.client.create(PODS, { metadata: key, spec: { nodeName: "d", containers } });
    await vi.waitFor(async () => {
      const { status } = await cluster.client.get(PODS, key);
      expect(status?.containerStatuses?.[0]?.state?.waiting?.reason).toBe("ErrImageNeverPull");
    }, WAIT);
    await cluster.client.delete(NAMESPACES, { name: foreign });
  });

  it("names a full disk, and fails if the image is then on one node only", async () => {
    for (const name of ["a", "c", "d"]) await removeNode(name);
    mkdirSync(storeOf("e"), { recursive: true });
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=1m", "tmpfs", storeOf("e")]);
    onTestFinished(() => void execFileSync("umount", ["--lazy", storeOf("e")]));
    await startNode("e");
    await expect(send("web:1")).rejects.toThrow(
      /^Cannot send web:1 to a second node beside b:\n {2}node e: The node's disk is full: /,
    );
  });
});

/**
 * Forwards connections to a port. The first one that has carried 4 MiB stalls. When `mayBreak()`
 * passes, it breaks for the client, while the server notices nothing.
 */
function openLineThatBreaks(port: number, mayBreak: () => void): Promise<number> {
  let isBroken = false;
  const sockets: Socket[] = [];
  onTestFinished(() => sockets.forEach((socket) => socket.destroy()));
  const forward = (near: Socket): void => {
    const far = connect(port, HOST);
    sockets.push(far);
    near.pipe(far).pipe(near);
    for (const socket of [near, far]) socket.on("error", () => {}); // The break causes errors.
    near.on("data", () => {
      if (isBroken || near.bytesRead < 4 * MIB) return;
      isBroken = true;
      near.unpipe(far);
      void vi.waitFor(mayBreak, WAIT).then(() => near.destroy());
    });
  };
  return listen(createServer(forward));
}

/** Listens until the test ends, and resolves with the port. */
async function listen(server: Server): Promise<number> {
  await once(server.listen(0, HOST), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}
