import { NAMESPACES, PODS, SERVICES } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { seededRandom, silentLogger, VirtualClock } from "@sagong/base";
import { ControllerContext } from "@sagong/client/controller";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { decode, encode, type Packet } from "dns-packet";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { informerDirectory, podsWithAddress } from "../../../network/src/dns/informer-directory.ts";
import { Responder } from "../../../network/src/dns/responder.ts";
import { ClusterZone } from "../../../network/src/dns/zone/cluster-zone.ts";
import { DNS_ADD_ONS } from "../dns.ts";

const [WEB, API, DB, OTHER, PLAIN] = ["10.1.0.1", "10.1.0.2", "10.1.0.3", "10.1.0.4", "10.1.0.5"];
const NODE = "192.0.2.1";
/** Without upstream servers, names outside of the cluster are refused. */
const [NXDOMAIN, FORWARDED] = [3, 5];

const clock = new VirtualClock();
let cluster: MemoryCluster;
let context: ControllerContext;
let responder: Responder;
let web: Pod;

interface PodOptions {
  readonly namespace?: string;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly status?: Pod["status"];
}

function createPod(name: string, names: string | undefined, choice: PodOptions = {}): Promise<Pod> {
  const { namespace = "default" } = choice;
  const own = names === undefined ? {} : { "sagong.dev/names": names };
  return cluster.client.create(PODS, {
    metadata: { namespace, name, annotations: { ...own, ...choice.annotations } },
    spec: { containers: [{ name: "c", image: "x" }] },
  });
}

async function reportPodStatus(pod: Pod, ip: string, more: Pod["status"] = {}): Promise<Pod> {
  const status = { phase: "Running", hostIP: NODE, podIP: ip, podIPs: [{ ip }], ...more };
  return cluster.client.update(PODS, { ...pod, status }, { subresource: "status" });
}

async function createRunningPod(
  name: string,
  ip: string,
  names?: string,
  choice: PodOptions = {},
): Promise<Pod> {
  return reportPodStatus(await createPod(name, names, choice), ip, choice.status);
}

async function queryPacket(name: string, from: string, type: "A" | "AAAA" = "A"): Promise<Packet> {
  const query = encode({ id: 1, questions: [{ type, name }] });
  return decode((await responder.answer(query, "udp", from)) ?? Buffer.alloc(0));
}

/** The addresses of a name, or the response code. */
async function resolveName(name: string, from: string): Promise<readonly unknown[] | number> {
  const { flags = 0, answers = [] } = await queryPacket(name, from);
  const addresses = answers.flatMap((one) => (one.type === "A" ? one.data : []));
  return flags & 15 || addresses.toSorted();
}

beforeAll(async () => {
  cluster = await openMemoryCluster({ clock });
  const { client } = cluster;
  await client.create(NAMESPACES, { metadata: { name: "other" } });
  const metadata = { namespace: "default", name: "db" };
  await client.create(SERVICES, { metadata, spec: { clusterIP: "None" } });
  web = await createRunningPod("web", WEB, "front=web", {
    annotations: { "sagong.dev/links": "backend=My_API" },
  });
  await createRunningPod("api-x", API, "front=My_API,api.meet,kubernetes; back=My_API,inner", {
    annotations: { "sagong.dev/hostname": "Host_1" },
    status: { podIPs: [{ ip: API }, { ip: "fd00::2" }] },
  });
  await createRunningPod("db-x", DB, "back=db");
  await createRunningPod("web", OTHER, "front=web,example.com", { namespace: "other" });
  await createRunningPod("plain", PLAIN);
  await createRunningPod("worker-a", "10.1.1.1", "front=worker,shop-worker-#");
  await createRunningPod("worker-b", "10.1.1.2", "front=worker,shop-worker-#");
  await createRunningPod("job", "10.1.1.3", "front=job", { status: { phase: "Succeeded" } });
  await createRunningPod("shared", "127.0.0.1", "front=shared");
  const random = seededRandom(1);
  context = new ControllerContext({ client, clock, random, logger: silentLogger });
  const pods = podsWithAddress(context, DNS_ADD_ONS);
  const directory = informerDirectory(context, pods);
  const zone = new ClusterZone("cluster.local", directory);
  const peers = DNS_ADD_ONS.openPrivateNames(zone.name, pods, directory);
  const around = { clock, random, logger: silentLogger, forwarder: undefined };
  responder = new Responder({ zone, peers, isReady: () => true, ...around });
  await context.waitForSync();
});
afterAll(async () => {
  await context.close();
  await cluster.close();
});

describe("DNS for pods with the annotation sagong.dev/names", () => {
  it.each(["my_api", "MY_API", "api.meet", "my_api.front", "backend", "host_1"])(
    "resolves %s based on the client's address, and also under the client's search domain",
    async (name) => {
      expect(await resolveName(name, WEB)).toEqual([API]);
      expect(await resolveName(`${name}.${web.metadata.uid}.peers.cluster.local`, NODE)).toEqual([
        API,
      ]);
    },
  );

  it("resolves a shared name to all replicas, and a replica's number or host name to that replica", async () => {
    expect(await resolveName("worker", WEB)).toEqual(["10.1.1.1", "10.1.1.2"]);
    expect(await resolveName("shop-worker-2", WEB)).toEqual(["10.1.1.2"]);
    expect(await resolveName("worker-a", WEB)).toEqual(["10.1.1.1"]);
    expect(await resolveName("shop-worker-3", WEB)).toBe(FORWARDED);
  });

  it("gives no IPv6 address for a pod that has an IPv4 address", async () => {
    expect(await queryPacket("my_api", WEB, "AAAA")).toMatchObject({
      rcode: "NOERROR",
      answers: [],
    });
  });

  it("hides names on networks that the pod has not joined, and link aliases of other pods", async () => {
    expect(await resolveName("db", API)).toEqual([DB]);
    expect(await resolveName("db.default.svc.cluster.local", API)).toEqual([DB]);
    expect(await resolveName("db.default.svc.cluster.local", WEB)).toBe(NXDOMAIN);
    for (const name of ["db", "inner", "my_api.back"])
      expect(await resolveName(name, WEB)).toBe(FORWARDED);
    expect(await resolveName("backend", API)).toBe(FORWARDED);
  });

  it("reveals no names to other namespaces, to unannotated pods or to shared addresses", async () => {
    expect(await resolveName("web", OTHER)).toEqual([OTHER]);
    expect(await resolveName("example.com", WEB)).toBe(FORWARDED);
    for (const from of [OTHER, PLAIN, NODE, "127.0.0.1"]) {
      expect(await resolveName("my_api", from)).toBe(FORWARDED);
      expect(await resolveName("my_api.default.svc.cluster.local", from)).toBe(NXDOMAIN);
    }
  });

  it("does not override the fully qualified name of a Service that has a cluster IP", async () => {
    const name = "kubernetes.default.svc.cluster.local";
    expect(await resolveName(name, WEB)).toEqual(await resolveName(name, NODE));
  });

  it("returns an uncacheable negative response for a finished pod", async () => {
    expect(await queryPacket("job", WEB)).toMatchObject({ rcode: "NXDOMAIN", authorities: [] });
  });

  it("delays a new pod's query until the pod's address is known", async () => {
    const late = await createPod("late", "front=late");
    const answer = resolveName(`web.${late.metadata.uid}.peers.cluster.local`, NODE);
    await reportPodStatus(late, "10.1.2.1");
    await expect.poll(() => resolveName("late", WEB)).toEqual(["10.1.2.1"]);
    clock.advance(20);
    expect(await answer).toEqual([WEB]);
  });

  it("the API server rejects an invalid annotation before DNS sees it", async () => {
    await expect(createPod("bad", "front=a b")).rejects.toThrow(
      /annotations\[sagong.dev\/names\].*"a b" is invalid, expected a name/,
    );
    const many = Array.from({ length: 257 }, (_, at) => `n${at}`).join(",");
    await expect(createPod("bad", `front=${many}`)).rejects.toThrow("expected at most 256");
  });
});

it("leads the names of a pod with sagong.dev/names-service to that Service", async () => {
  const { spec } = await cluster.client.create(SERVICES, {
    metadata: { namespace: "default", name: "my-app" },
    spec: { clusterIP: "10.96.0.77", ports: [{ port: 80 }] },
  });
  const annotations = { "sagong.dev/names-service": "my-app" };
  await createRunningPod("app-x", "10.1.77.1", "front=my_app,shop-app-#", { annotations });
  await expect.poll(() => resolveName("my_app", WEB)).toEqual([spec?.clusterIP]);
  for (const name of ["shop-app-1", "app-x"])
    expect(await resolveName(name, WEB)).toEqual(["10.1.77.1"]);
  expect(await resolveName("my_app", "10.1.77.1")).toEqual(["10.1.77.1"]);
  expect(await resolveName("my_app", DB)).toBe(FORWARDED);
});
