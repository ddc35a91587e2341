import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text as readText } from "node:stream/consumers";
import { CONFIG_MAPS, DEPLOYMENTS, NAMESPACES, NODES, PODS, SECRETS } from "@sagong/api";
import { controllerUser } from "@sagong/api/access";
import { seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { loadKubeconfig, RestConnection } from "@sagong/client/rest";
import { createGrpcObjectClient, type GrpcObjectClient } from "@sagong/client/grpc";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type RunningApiServer, startApiServer } from "../src/server/start-api-server.ts";
import { openOneMemberStore } from "./storage/one-member-store.ts";

const KEY = { namespace: "default", name: "a" };
const MAP = { metadata: KEY, data: { color: "blue" } };

describe("the controller manager at the object service", () => {
  const dir = mkdtempSync(join(tmpdir(), "sagong-accounts-"));
  const clock = realClock();
  let store: Awaited<ReturnType<typeof openOneMemberStore>>;
  let server: RunningApiServer;
  let manager: GrpcObjectClient;

  beforeAll(async () => {
    store = await openOneMemberStore();
    server = await startApiServer(
      {
        storeChannels: [store.memoryChannel()],
        pkiDir: join(dir, "pki"),
        kubeconfig: join(dir, "kubeconfig"),
        bindAddress: "127.0.0.1",
        securePort: 0,
        objectPort: 0,
        version: "0.0.0",
      },
      { clock, random: seededRandom(1), logger: silentLogger },
    );
    await server.bootstrapped;
    const subject = { commonName: "system:kube-controller-manager", organization: "" };
    const pair = await server.pki.clientCertificate("manager", subject);
    const endpoint = server.objectUrl ?? "";
    manager = createGrpcObjectClient({ endpoint, tls: { ca: server.pki.ca, ...pair } }, { clock });
  }, 120_000);

  afterAll(async () => {
    await manager.close();
    await server.close();
    await store.close();
    rmSync(dir, { recursive: true });
  });

  const as = (account: string) => manager.actingFor(controllerUser(account).name);
  const refusal = (who: string) => ({
    reason: "Forbidden",
    message: expect.stringContaining(`User "${who}" cannot`) as string,
  });

  it("does each controller's work under that controller's identity", async () => {
    await as("root-ca-cert-publisher").create(CONFIG_MAPS, MAP);
    await as("generic-garbage-collector").delete(CONFIG_MAPS, KEY);
  });

  it("is denied requests outside the impersonated controller's permissions, even in a batch", async () => {
    const deployments = as("deployment-controller");
    const who = refusal("system:serviceaccount:kube-system:deployment-controller");
    await expect(deployments.list(SECRETS)).rejects.toMatchObject(who);
    await expect(deployments.watch(SECRETS)[Symbol.asyncIterator]().next()).rejects.toMatchObject(
      who,
    );
    const [first, second, third] = await Promise.allSettled([
      deployments.create(CONFIG_MAPS, MAP),
      deployments.delete(DEPLOYMENTS, KEY),
      deployments.update(DEPLOYMENTS, { metadata: KEY }, { subresource: "status" }),
    ]);
    expect(first).toMatchObject({ reason: who });
    expect(second).toMatchObject({ reason: who });
    expect(third).toMatchObject({ reason: { reason: "NotFound" } });
  });

  it("has no controller permissions itself, and cannot impersonate other users", async () => {
    const who = refusal("system:kube-controller-manager");
    await manager.list(PODS);
    await expect(manager.create(CONFIG_MAPS, MAP)).rejects.toMatchObject(who);
    await expect(as("kube-dns").list(PODS)).rejects.toMatchObject(who);
    await expect(manager.actingFor("kubernetes-admin").list(PODS)).rejects.toMatchObject(who);
  });

  it("has its requests and watch events in the metrics, without names that it invents", async () => {
    await manager.list(NODES);
    await expect(as("node-controller").get(NODES, { name: "a" })).rejects.toThrow("not found");
    await expect(manager.list({ ...NODES, resource: "invented" })).rejects.toThrow(
      "could not find",
    );
    for await (const event of manager.watch(NAMESPACES)) if (event.type === "ADDED") break;
    const rest = new RestConnection(loadKubeconfig({ path: join(dir, "kubeconfig") }));
    const text = await readText(await rest.stream({ method: "GET", path: "/metrics" }));
    rest.close();
    const requests = (code: number, verb: string) =>
      `sagong_component_requests_total{client="controller-manager",code="${code}",group="",resource="nodes",subresource="",verb="${verb}"} 1\n`;
    expect(text).toContain(requests(200, "list"));
    expect(text).toContain(requests(404, "get"));
    expect(text).toMatch(
      /^sagong_component_watch_events_total\{client="controller-manager",group="",resource="namespaces"\} [1-9]/m,
    );
    expect(text).not.toContain("invented");
  });
});
