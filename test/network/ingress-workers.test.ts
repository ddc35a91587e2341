/**
 * An ingress that has more work than one process can do. Clients with requests, a stream and a
 * WebSocket must not notice that processes come and go.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { Agent, createServer, get, type IncomingMessage, request } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { join } from "node:path";
import { ENDPOINT_SLICES, INGRESSES, SECRETS, SERVICES } from "@sagong/api";
import { realClock } from "@sagong/base/real";
import { connectWithKubeconfig } from "@sagong/client";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { LocalCluster, listProcesses } from "../support/local-cluster.js";
import { repositoryRoot } from "../support/repository-root.js";
import { retryUntil } from "../support/until.js";
import { SAGONG } from "../support/sagong-program.js";

const INGRESS = join(repositoryRoot(), "test/network/support/busy-ingress.mjs");
const HOST = "127.0.0.1";
const WAIT_MS = 60_000;
/** State of a listening socket in /proc/net/tcp. */
const LISTEN = "0A";
/**
 * A client's pause between two requests. More frequent requests would keep the second process
 * alive.
 */
const PAUSE_MS = 100;
const CLIENTS = 4;

/** The bcrypt hash of the password `secret`. */
const HASH = "$2y$04$abcdefghijklmnopqrstuu2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW";
const ANNOTATIONS = {
  "nginx.ingress.kubernetes.io/auth-type": "basic",
  "nginx.ingress.kubernetes.io/auth-secret": "web",
  "nginx.ingress.kubernetes.io/rewrite-target": "/$1",
};

const PORT_OFFSET = 4_000;

describe.skipIf(process.platform !== "linux")("an ingress under load", () => {
  const cluster = new LocalCluster(PORT_OFFSET, ["--single", "--members=1"]);
  /** Responses of `/stream`, which never end by themselves. */
  const streams = new Set<{ write(text: string): void }>();
  const pod = createServer((incoming, response) => {
    if (incoming.url !== "/stream") return void response.end("hello");
    streams.add(response);
    response.write("begin");
  });
  pod.on("upgrade", (_request, socket: Socket) => {
    socket.write(
      "HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n",
    );
    socket.pipe(socket);
  });
  let ingress: ChildProcess;
  let port = 0;

  const workers = (): readonly number[] =>
    listProcesses()
      .filter(
        ({ command }) => command.includes(cluster.kubeconfig) && command.includes("--worker="),
      )
      .map(({ pid }) => pid);

  async function expectWorkerListening(): Promise<number> {
    const [worker = 0] = workers();
    expect(countListeningSockets(worker)).toBeGreaterThan(0);
    return worker;
  }

  beforeAll(async () => {
    await cluster.start();
    await once(pod.listen(0, HOST), "listening");
    const { client } = connectWithKubeconfig(cluster.kubeconfig, { clock: realClock() });
    const metadata = { namespace: "default", name: "web" };
    await client.create(SERVICES, { metadata, spec: { ports: [{ port: 80 }] } });
    await client.create(ENDPOINT_SLICES, {
      metadata: { ...metadata, labels: { "kubernetes.io/service-name": "web" } },
      addressType: "IPv4",
      ports: [{ name: "", port: (pod.address() as AddressInfo).port, protocol: "TCP" }],
      endpoints: [{ addresses: [HOST], conditions: { ready: true } }],
    });
    await client.create(INGRESSES, {
      metadata,
      spec: { defaultBackend: { service: { name: "web", port: { number: 80 } } } },
    });
    await client.create(SECRETS, { metadata, stringData: { auth: `ops:${HASH}` } });
    const backend = { service: { name: "web", port: { number: 80 } } };
    const paths = [{ path: "/staff/(.*)", pathType: "ImplementationSpecific", backend }];
    await client.create(INGRESSES, {
      metadata: { ...metadata, name: "staff", annotations: ANNOTATIONS },
      spec: { rules: [{ http: { paths } }] },
    });
    await client.close();
    ingress = spawn(process.execPath, [INGRESS, cluster.kubeconfig, SAGONG], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    if (ingress.stdout) port = Number(await once(ingress.stdout, "data"));
  });
  afterAll(async () => {
    ingress.kill("SIGKILL");
    pod.closeAllConnections();
    pod.close();
    await cluster.stop();
  });

  it("adds a worker process, removes it when idle, and loses no request", async () => {
    const clients = new KeepAliveClients(port);
    ingress.kill("SIGUSR2"); // Makes the ingress busy.
    const worker = await retryUntil("a worker answers", WAIT_MS, expectWorkerListening);
    // Only the worker can accept these connections.
    ingress.kill("SIGSTOP");
    const [stream] = (await once(
      get({ host: HOST, port, path: "/stream", agent: false }),
      "response",
    )) as [IncomingMessage];
    const upgrade = { connection: "upgrade", upgrade: "websocket" };
    const asked = request({ host: HOST, port, headers: upgrade, agent: false }).end();
    const [, socket] = (await once(asked, "upgrade")) as [IncomingMessage, Socket]; // Node's types have no events.
    const statuses: unknown[] = [];
    for (const auth of ["ops:wrong", "ops:secret"]) {
      const sent = get({ host: HOST, port, path: "/staff/a", auth, agent: false });
      const [response] = (await once(sent, "response")) as [IncomingMessage];
      statuses.push(response.resume().statusCode);
    }
    ingress.kill("SIGCONT");
    expect(statuses).toEqual([401, 200]);

    ingress.kill("SIGUSR2"); // Makes the ingress idle.
    await retryUntil("the worker accepts no more", WAIT_MS, async () =>
      expect(countListeningSockets(worker)).toBe(0),
    );
    socket.write("still there");
    expect(String(await once(socket, "data"))).toBe("still there");
    expect(String(await once(stream, "data"))).toBe("begin");
    for (const response of streams) response.write("more");
    expect(String(await once(stream, "data"))).toBe("more");
    expect(workers()).toHaveLength(1);
    expect(await clients.stop()).toEqual([]);
    socket.destroy();
    stream.destroy();
    await retryUntil("the worker ends", WAIT_MS, async () => expect(workers()).toEqual([]));
  });

  it("replaces a killed worker, and leaves no worker if the ingress is killed", async () => {
    const clients = new KeepAliveClients(port);
    ingress.kill("SIGUSR2"); // Makes the ingress busy.
    const first = await retryUntil("a worker answers", WAIT_MS, expectWorkerListening);
    process.kill(first, "SIGKILL");
    await retryUntil("its successor answers", WAIT_MS, async () => {
      expect(await expectWorkerListening()).not.toBe(first);
    });
    await clients.stop();
    ingress.kill("SIGKILL");
    await retryUntil("the successor ends too", WAIT_MS, async () => expect(workers()).toEqual([]));
  });

  it("accepts --ingress-engine=haproxy, but logs a note and uses the built-in proxy", async () => {
    const place = { host: HOST, port: PORT_OFFSET + 10_090 };
    const flags = ["--ingress-engine=haproxy", `--http-port=${place.port}`, "--https-port=0"];
    const args = [SAGONG, "ingress", `--kubeconfig=${cluster.kubeconfig}`, ...flags];
    const own = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "pipe"] });
    onTestFinished(() => void own.kill("SIGKILL"));
    let log = "";
    for (const output of [own.stdout, own.stderr]) output.on("data", (text) => (log += text));
    await retryUntil("the ingress answers", WAIT_MS, async () => {
      const asked = get({ ...place, agent: false });
      const [response] = (await once(asked, "response")) as [IncomingMessage]; // Node emits the event with this type.
      response.resume();
      expect(response.statusCode).toBe(200);
      expect(log).toContain("--ingress-engine=haproxy has no effect");
    });
  });
});

/** Number of sockets from which a process accepts connections. */
function countListeningSockets(pid: number): number {
  const sockets = readFileSync("/proc/net/tcp", "utf8").split("\n").slice(1);
  const listening = sockets.flatMap((line) => {
    const [, , , state, , , , , , inode] = line.trim().split(/\s+/); // proc(5)
    return state === LISTEN ? [`socket:[${inode}]`] : [];
  });
  const open = readdirSync(`/proc/${pid}/fd`).map((fd) => linkOf(`/proc/${pid}/fd/${fd}`));
  return open.filter((link) => listening.includes(link)).length;
}

function linkOf(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return ""; // The process has closed the file in the meantime.
  }
}

/** Clients that send one request after the other, and keep their connections open. */
class KeepAliveClients {
  readonly #agent = new Agent({ keepAlive: true, maxSockets: CLIENTS });
  readonly #port: number;
  readonly #loops: readonly Promise<void>[];
  readonly #faults: string[] = [];
  #isStopping = false;

  constructor(port: number) {
    this.#port = port;
    this.#loops = Array.from({ length: CLIENTS }, () => this.#run());
  }

  /** Resolves with the requests that failed. */
  async stop(): Promise<readonly string[]> {
    this.#isStopping = true;
    await Promise.all(this.#loops);
    this.#agent.destroy();
    return this.#faults;
  }

  async #run(): Promise<void> {
    while (!this.#isStopping) {
      try {
        const sent = get({ host: HOST, port: this.#port, agent: this.#agent });
        const [response] = (await once(sent, "response")) as [IncomingMessage]; // Node emits the event with this type.
        if (response.statusCode !== 200) this.#faults.push(`status ${response.statusCode}`);
        await response.toArray();
      } catch (error) {
        this.#faults.push(String(error));
      }
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
  }
}
