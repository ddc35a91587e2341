import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { tmpdir } from "node:os";
import type { Resource } from "@sagong/api";
import type { Authorizer } from "@sagong/api/access";
import type { TokenReview } from "@sagong/api/gen/authentication-v1";
import { TOKEN_REVIEW } from "@sagong/api/kinds";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import type { ObjectClient } from "@sagong/client";
import { type ClusterPki, openPki } from "@sagong/client/pki";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { ContainerRuntime } from "../runtime/runtime.ts";
import { AgentAccess } from "./agent-access.ts";
import { AgentServer } from "./agent-server.ts";
import { listRunningPods } from "./list-running-pods.ts";
import { serveLogFolder } from "./serve-log-folder.ts";
import { StreamServer } from "./streams/stream-server.ts";

const folder = mkdtempSync(`${tmpdir()}/sagong-agent-server-`);
let pki: ClusterPki;
let cluster: MemoryCluster;
let server: AgentServer;

/** Allows scrapers to read the metrics of this node. */
const authorizer: Authorizer = {
  decide: ({ groups }, { verb, resource, name }) => {
    const isFigures = verb === "get" && resource === "nodes/metrics" && name === "node-1";
    return { verdict: isFigures && groups.includes("scrapers") ? "allow" : "none", reason: "" };
  },
};

beforeAll(async () => {
  const parts = { clock: realClock(), logger: silentLogger };
  pki = await openPki(folder, parts);
  cluster = await openMemoryCluster({ ...parts, authorizer });
  const tls = { ca: pki.ca, ...(await pki.nodeCertificate("node-1", ["127.0.0.1"])) };
  const runtime = {
    listPodSandboxes: async () => [
      { id: "1", config: { name: "web" } },
      { id: "2", config: { name: "stopped" }, isReady: false },
    ],
    listContainers: async () => [
      { sandboxId: "1", name: "setup", image: "a", phase: "exited" },
      { sandboxId: "1", name: "main", image: "b", phase: "running" },
    ],
  } as unknown as ContainerRuntime; // The requests in this test read nothing else.
  const pods = () => [];
  server = await AgentServer.listen(
    { host: "127.0.0.1", port: 0, tls },
    {
      ...parts,
      pods,
      runningPods: () => listRunningPods(runtime),
      drivers: { handle: () => Promise.resolve(false) },
      configuration: () => ({ kind: "KubeletConfiguration", apiVersion: "v1beta1" }),
      access: new AgentAccess("node-1", { ...parts, client: withTokens(cluster.client) }),
      stats: async () => ({ node: { nodeName: "node-1", startTime: "" }, pods: [] }),
      serveLogs: (asked, response) => serveLogFolder(asked, response, `${folder}/logs`),
      pastUsage: () => ({}),
      metrics: async () => "kubelet_running_pods 0\n",
      cadvisorMetrics: async () => "machine_cpu_cores 2\n",
      probeMetrics: () => "prober_probe_total 1\n",
      streams: new StreamServer({ ...parts, runtime, pods }),
      findListeners: async () => ({ code: 404, error: "none" }),
      findRunLog: async () => ({ error: "none" }),
      findLog: async () => ({ error: "none" }),
    },
  );
});
afterAll(async () => {
  await server.close();
  await cluster.close();
  rmSync(folder, { recursive: true });
});

/**
 * Returns a client whose API server knows one token. The token belongs to a user in the group
 * `scrapers`.
 */
function withTokens(client: ObjectClient): ObjectClient {
  const create = async (resource: Resource, object: TokenReview): Promise<unknown> => {
    if (resource.kind !== TOKEN_REVIEW.kind) return client.create(resource, object);
    const user = { username: "prometheus", groups: ["scrapers"] };
    return { status: object.spec.token === "good-token" ? { authenticated: true, user } : {} };
  };
  return { create } as unknown as ObjectClient; // Reviews are the agent's only calls here.
}

const UPGRADE = { connection: "Upgrade", upgrade: "SPDY/3.1" };

/** Sends a request, with a certificate if `organization` is given. */
async function sendRequest(
  organization: string | undefined,
  path: string,
  headers = {},
): Promise<string> {
  const subject = { commonName: "jane", organization: organization ?? "" };
  const pair = organization === undefined ? {} : await pki.clientCertificate(organization, subject);
  const { port } = server;
  const options = { host: "127.0.0.1", port, path, headers, ca: pki.ca, ...pair, agent: false };
  // The cast describes the arguments of the event.
  const [answer] = (await once(request(options).end(), "response")) as [IncomingMessage];
  let text = `${answer.statusCode} `;
  for await (const part of answer) text += String(part);
  return text;
}

describe("AgentServer", () => {
  it("forbids cluster users who are not authorized", async () => {
    const forbidden = (verb: string, part: string): string =>
      `403 Forbidden (user=jane, verb=${verb}, resource=nodes, subresource(s)=[${part}])`;
    expect(await sendRequest("developers", "/pods")).toBe(forbidden("get", "pods proxy"));
    expect(await sendRequest("developers", "/exec/default/web/main?command=true", UPGRADE)).toBe(
      forbidden("create", "proxy"),
    );
    expect(await sendRequest("developers", "/statusz")).toBe(forbidden("get", "statusz"));
    expect(await sendRequest("developers", "/flagz")).toBe(forbidden("get", "configz"));
    expect(await sendRequest("system:masters", "/healthz")).toBe("200 ok");
    expect(await sendRequest("system:masters", "/statusz")).toMatch(/^200 \nkubelet statusz\n/);
    expect(await sendRequest("system:masters", "/flagz")).toMatch(/^200 \nkubelet flagz\n/);
  });

  it("serves the requests that the API server authorizes for a user", async () => {
    expect(await sendRequest("scrapers", "/metrics")).toBe("200 kubelet_running_pods 0\n");
    expect(await sendRequest("scrapers", "/metrics/cadvisor")).toBe("200 machine_cpu_cores 2\n");
    expect(await sendRequest("scrapers", "/metrics/probes")).toBe("200 prober_probe_total 1\n");
    expect(await sendRequest("scrapers", "/stats/summary")).toMatch(/^403 /);
    expect(await sendRequest("scrapers", "/containerLogs/default/web/main")).toMatch(/^403 /);
  });

  it("lists the pods and containers that the runtime runs", async () => {
    const answer = await sendRequest("system:masters", "/runningpods/");
    expect(JSON.parse(answer.slice("200 ".length))).toMatchObject({
      kind: "PodList",
      items: [{ metadata: { name: "web" }, spec: { containers: [{ name: "main", image: "b" }] } }],
    });
    expect(await sendRequest("scrapers", "/runningpods/")).toMatch(/^403 .*\[pods proxy\]/);
  });

  it("serves the folder of logs, and nothing outside it", async () => {
    mkdirSync(`${folder}/logs/pods`, { recursive: true });
    writeFileSync(`${folder}/logs/pods/0.log`, "hello");
    writeFileSync(`${folder}/logs-private`, "private");
    symlinkSync(`${folder}/logs-private`, `${folder}/logs/link`);
    const read = (path: string) => sendRequest("system:masters", path);
    expect(await read("/logs/")).toContain('<a href="./pods/">pods/</a>');
    expect(await read("/logs/pods")).toContain('<a href="./pods/0.log">');
    expect(await read("/logs/pods/0.log")).toBe("200 hello");
    for (const path of ["link", "..%2Flogs-private", "none", "pods/0.log/x", "%00"])
      expect(await read(`/logs/${path}`)).toMatch(/^404 /);
    expect(await read("/logs/?query=kubelet")).toMatch(/^400 /);
    expect(await sendRequest("scrapers", "/logs/")).toMatch(/^403 .*\[log\]/);
  });

  it("accepts a token of the cluster instead of a certificate", async () => {
    const good = { authorization: "Bearer good-token" };
    expect(await sendRequest(undefined, "/metrics", good)).toBe("200 kubelet_running_pods 0\n");
    expect(await sendRequest(undefined, "/pods", good)).toMatch(/^403 .*user=prometheus/);
    expect(await sendRequest(undefined, "/metrics", { authorization: "Bearer wrong" })).toBe(
      "401 Unauthorized",
    );
    expect(await sendRequest(undefined, "/metrics")).toBe("401 Unauthorized");
    expect(await sendRequest(undefined, "/exec/default/web/main", UPGRADE)).toBe(
      "401 Unauthorized",
    );
  });
});
