/**
 * A node agent's server behind the API server. Servers that the test starts stand in for the pods.
 */
import { once } from "node:events";
import { connect } from "node:net";
import type { Duplex } from "node:stream";
import type { Pod } from "@sagong/api/gen/core-v1";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import type { StatsSummary } from "@sagong/client/agent";
import { AgentServer, StreamServer } from "@sagong/node";
import { type ContainerRuntime, RuntimeError } from "@sagong/node/runtime";
import { at, type ServerFixture, textAt, type Tree } from "./fixture.ts";
import { PODS } from "./objects.ts";

export interface AgentFixture {
  readonly port: number;
  /** Adds a running pod. `ports` maps its ports to ports of this machine. All other ports are closed. */
  run(
    name: string,
    ports: ReadonlyMap<number, number>,
    containerPorts?: readonly number[],
  ): Promise<Tree>;
  close(): Promise<void>;
}

const NODE = "/api/v1/nodes/node-1";
const NO_STATS: StatsSummary = { node: { nodeName: "node-1", startTime: "" }, pods: [] };

/**
 * `stats` receives the uids of the running pods. All terminated containers share the log at
 * `logPath`.
 */
export async function openAgent(
  server: ServerFixture,
  stats: (uids: readonly string[]) => StatsSummary = () => NO_STATS,
  logPath?: string,
): Promise<AgentFixture> {
  const pods: { readonly pod: Pod; readonly ports: ReadonlyMap<number, number> }[] = [];
  const parts = { clock: realClock(), logger: silentLogger };
  const runtime = {
    listPodSandboxes: async () =>
      pods.map(({ pod }, at) => ({ id: String(at), config: { uid: pod.metadata.uid } })),
    portForward: async (id: string, port: number): Promise<Duplex> => {
      const here = pods[Number(id)]?.ports.get(port);
      if (here === undefined) {
        const why = `dial tcp 10.0.0.${id}:${port}: connect: connection refused`;
        throw new RuntimeError("ConnectError", why);
      }
      const socket = connect({ host: "127.0.0.1", port: here, allowHalfOpen: true });
      await once(socket, "connect");
      return socket;
    },
  } as unknown as ContainerRuntime; // The methods that proxies need.
  const agent = await AgentServer.listen(
    { host: "127.0.0.1", port: 0, tls: { ca: server.tls.ca, ...server.nodeTls } },
    {
      ...parts,
      drivers: { handle: () => Promise.resolve(false) },
      configuration: () => ({ kind: "KubeletConfiguration", apiVersion: "v1beta1" }),
      access: { refusalOf: async () => undefined },
      streams: new StreamServer({ ...parts, runtime, pods: () => pods.map(({ pod }) => pod) }),
      pods: () => pods.map(({ pod }) => pod),
      metrics: async () => "",
      cadvisorMetrics: async () => "machine_cpu_cores 2\n",
      probeMetrics: () => "prober_probe_total 1\n",
      stats: async () => stats(pods.map(({ pod }) => pod.metadata.uid ?? "")),
      findListeners: async () => ({ code: 404, error: "none" }),
      pastUsage: () => ({}),
      findRunLog: async () => ({ error: "none" }),
      findLog: async () =>
        logPath === undefined
          ? { error: "there is none" }
          : { path: logPath, isRunning: async () => false },
    },
  );
  const { port } = agent;
  await server.send({
    method: "POST",
    path: "/api/v1/nodes",
    body: { metadata: { name: "node-1" } },
  });
  await putStatus(server, NODE, {
    addresses: [{ type: "InternalIP", address: "127.0.0.1" }],
    daemonEndpoints: { kubeletEndpoint: { Port: port } },
  });
  return {
    port,
    run: async (name, ports, containerPorts = []) => {
      const main = {
        name: "main",
        image: "none",
        ports: containerPorts.map((containerPort) => ({ containerPort })),
      };
      const body = {
        metadata: { name, labels: { app: name } },
        spec: { nodeName: "node-1", containers: [main] },
      };
      await server.send({ method: "POST", path: PODS, body });
      const podIP = `10.0.0.${pods.length}`;
      const made = await putStatus(server, `${PODS}/${name}`, { podIP, podIPs: [{ ip: podIP }] });
      const uid = textAt(made, "metadata.uid");
      pods.push({ pod: { metadata: { namespace: "default", name, uid } }, ports });
      return made;
    },
    close: () => agent.close(),
  };
}

async function putStatus(server: ServerFixture, path: string, status: object): Promise<Tree> {
  const now = (await server.send({ path })).json();
  const body = { ...now, status: { ...(at(now, "status") as object), ...status } }; // An object's status is an object.
  const answer = await server.send({ method: "PUT", path: `${path}/status`, body });
  if (answer.status !== 200) throw new Error(answer.text);
  return answer.json();
}
