/**
 * Tests which client reaches a service in which way. `sagong start --network=pods` runs two nodes
 * on one machine, a second machine has one node, and a third machine is outside the cluster. Each
 * machine is a network namespace. The table shows the expected pods over both IP families, for
 * every service proxy. Afterwards the first machine must be in its initial state.
 */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { fileURLToPath } from "node:url";
import { realClock, removeTreeSync } from "@sagong/base/real";
import { openPki, writeKubeconfig } from "@sagong/client/pki";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasMachines, type Lan, type Machine, openLan } from "../support/machines.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { SAGONG } from "../support/sagong-program.ts";
import { spawnDaemon } from "../support/spawn-daemon.ts";

const CLIENT = fileURLToPath(new URL("support/traffic-client.mjs", import.meta.url));
const kubectlPath = findTool("kubectl");
/**
 * Timeout for a cluster's start. A start usually takes 15 s, but takes minutes if each core runs 15
 * programs.
 */
const WAIT_MS = 180_000;
const HOSTS = {
  one: { 4: "10.10.0.1", 6: "fd00:10::1" },
  two: { 4: "10.10.0.2", 6: "fd00:10::2" },
  outside: { 4: "10.10.0.3", 6: "fd00:10::3" },
} as const;
const LOCALHOST = { 4: "127.0.0.1", 6: "::1" } as const;
const EXTERNAL = { 4: "192.0.2.7", 6: "2001:db8::7" } as const;
const NODES = ["node-1", "node-2", "two"] as const;
const SERVER = `require("http").createServer((q, s) => s.end(process.env.HOSTNAME)).listen(80)`;

const CLIENTS = ["a pod", "a pod of the other machine", "the machine", "another machine"] as const;
type Client = (typeof CLIENTS)[number];

/** Sets of pods that answer. `same` means that any pod may answer, but always the same pod. */
const ANSWERS = {
  all: "on-node-1 on-node-2 on-two",
  first: "on-node-1 on-node-2",
  second: "on-two",
  same: "one of them",
} as const;
type Answer = keyof typeof ANSWERS;

/**
 * Service and way to reach it → pods that answer each of `CLIENTS`. `-` means that no answer is
 * guaranteed.
 */
const TABLE: Readonly<Record<string, readonly (Answer | "-")[]>> = {
  "web: cluster IP": ["all", "all", "all", "all"],
  "web: node port": ["all", "all", "all", "all"],
  "web: node port of the other machine": ["all", "all", "all", "all"],
  "web: localhost": ["-", "-", "all", "-"],
  "web: load balancer": ["all", "all", "all", "all"],
  "web: external IP": ["all", "all", "all", "all"],
  "headless: name": ["all", "all", "all", "-"],
  "alias: name": ["all", "all", "all", "-"],
  "sticky: cluster IP": ["same", "same", "same", "same"],
  "sticky: node port": ["same", "same", "same", "same"],
  "sticky: localhost": ["-", "-", "same", "-"],
  // The service has only IPv4, but ::1 works too, because programs use either address for
  // localhost.
  "plain: localhost": ["-", "-", "all", "-"],
  "inside-local: cluster IP": ["first", "second", "first", "first"],
  // Connections from a node are not external and reach all pods.
  "outside-local: cluster IP": ["all", "all", "all", "all"],
  "outside-local: node port": ["all", "first", "all", "first"],
  "outside-local: localhost": ["-", "-", "all", "-"],
  "outside-local: load balancer": ["all", "all", "all", "first"],
};

interface ServiceView {
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly clusterIPs?: readonly string[];
    readonly ports?: readonly { readonly nodePort: number }[];
    readonly healthCheckNodePort?: number;
  };
  readonly status: {
    readonly loadBalancer: { readonly ingress?: readonly { readonly ip: string }[] };
  };
}

describe.skipIf(!hasMachines() || kubectlPath === undefined).each([
  ["nftables", "the kernel"],
  ["userspace", "a process"],
])("services of pods with their own networks, with the %s proxy", (mode) => {
  const dir = mkdtempSync(`${tmpdir()}/sagong-service-traffic-`);
  const daemons: ChildProcess[] = [];
  let lan: Lan;
  let one: Machine;
  let two: Machine;
  let outside: Machine;
  let services: ReadonlyMap<string, ServiceView>;
  const cluster = `start --network=pods --nodes=2 --proxy-mode=${mode} --single --members=1 --data-dir=${dir}/data`;

  function start(machine: Machine, ...args: readonly string[]): void {
    const [program = "", ...words] = [...machine.prefix, process.execPath, SAGONG, ...args];
    daemons.push(spawnDaemon(program, words));
  }

  async function stopAll(): Promise<void> {
    for (const child of daemons.splice(0).toReversed()) {
      if (child.exitCode !== null || child.signalCode !== null) continue;
      child.kill("SIGTERM");
      await once(child, "exit");
    }
  }

  const kubectl = (words: string, input = ""): Promise<string> =>
    one.runOrThrow(`${kubectlPath} --kubeconfig=${dir}/data/kubeconfig ${words}`, { input });

  beforeAll(async () => {
    lan = await openLan(
      Object.fromEntries(
        Object.entries(HOSTS).map(([name, ips]) => [name, [`${ips[4]}/24`, `${ips[6]}/64`]]),
      ),
    );
    [one, two, outside] = lan.machines as readonly [Machine, Machine, Machine];
  });

  afterAll(async () => {
    await stopAll();
    await lan.close();
    removeTreeSync(dir);
  });

  it.runIf(mode === "nftables")(
    "work on a machine without a default route",
    { timeout: 2 * WAIT_MS },
    async () => {
      const sagong = `${process.execPath} ${SAGONG}`;
      const data = `--data-dir=${dir}/alone`;
      await one.runOrThrow(`${sagong} start --detach --network=pods --single --members=1 ${data}`);
      const config = `--kubeconfig=${dir}/alone/kubeconfig`;
      const asks = `curl -ksS -m5 https://$KUBERNETES_SERVICE_HOST:$KUBERNETES_SERVICE_PORT/version`;
      await one.runOrThrow(
        `${kubectlPath} ${config} run asks --image=host --restart=Never --command -- sh -c '${asks}'`,
      );
      const phase = "--for=jsonpath={.status.phase}=Succeeded";
      await one.runOrThrow(`${kubectlPath} ${config} wait ${phase} pod/asks --timeout=60s`);
      await one.runOrThrow(`${sagong} stop ${data}`);
      expect(await one.runOrThrow("ip -brief link | grep -c ^")).toBe("2"); // Only lo and eth0.
    },
  );

  it("have endpoints on both machines", { timeout: 4 * WAIT_MS }, async () => {
    // A default route to the first node, as a router would have.
    for (const machine of [one, two, outside]) {
      const router = machine === one ? HOSTS.two : HOSTS.one;
      await machine.runOrThrow(`ip route add default via ${router[4]}`);
      await machine.runOrThrow(`ip -6 route add default via ${router[6]}`);
      if (mode === "nftables" || machine === outside) continue;
      // In this mode a process accepts the connections, so the external addresses must belong to
      // the machine.
      await machine.runOrThrow(`ip address add ${EXTERNAL[4]}/32 dev lo`);
      await machine.runOrThrow(`ip address add ${EXTERNAL[6]}/128 dev lo`);
    }
    start(one, ...cluster.split(" "));
    await retryUntil("the first nodes are ready", WAIT_MS, () =>
      kubectl("wait --for=condition=Ready node/node-1 node/node-2 --timeout=30s"),
    );
    // Cluster IPs and DNS are closed to other machines, unless they are admitted.
    const admitted = Object.values(HOSTS.outside).join();
    await kubectl(`annotate nodes --all sagong.dev/firewall-allow=${admitted}`);
    await joinSecondNode();
    await retryUntil("the second machine's node is ready", WAIT_MS, () =>
      kubectl("wait --for=condition=Ready node/two --timeout=30s"),
    );
    await kubectl(
      "create -f -",
      JSON.stringify({ apiVersion: "v1", kind: "List", items: OBJECTS }),
    );
    await kubectl("wait --for=condition=Ready pod --all --timeout=180s");
    services = await retryUntil("addresses of all load balancers", WAIT_MS, async () => {
      const { items } = JSON.parse(await kubectl("get services -o json")) as {
        readonly items: readonly ServiceView[];
      };
      const found = new Map(items.map((item) => [item.metadata.name, item]));
      for (const name of ["web", "outside-local"]) {
        expect(found.get(name)?.status.loadBalancer.ingress).toHaveLength(2);
      }
      return found;
    });
  });

  async function joinSecondNode(): Promise<void> {
    const pki = await openPki(`${dir}/data/pki`, { clock: realClock() });
    const pair = await pki.nodeCertificate("two", [HOSTS.two[4]]);
    const server = `https://${HOSTS.one[4]}:6443`;
    const kubeconfig = `${dir}/two.kubeconfig`;
    writeKubeconfig(kubeconfig, { server, ca: pki.ca, user: "system:node:two", pair });
    const dns = await retryUntil("the service of the cluster's DNS", WAIT_MS, () =>
      kubectl("-n kube-system get service kube-dns -o 'jsonpath={.spec.clusterIP}'"),
    );
    start(
      two,
      "node",
      "--node-name=two",
      `--kubeconfig=${kubeconfig}`,
      `--data-dir=${dir}/two`,
      `--node-ip=${HOSTS.two[4]},${HOSTS.two[6]}`,
      "--network=pods",
      `--cni-conf-dir=${dir}/cni`,
      `--cluster-dns=${dns}`,
      "--shutdown-grace-period=5s", // Otherwise the pods would outlive the node agent.
      "--log-level=error",
    );
    start(
      two,
      "proxy",
      `--kubeconfig=${kubeconfig}`,
      "--hostname-override=two",
      `--proxy-mode=${mode}`,
      "--cluster-cidr=10.244.0.0/16,fd00:244::/48",
      "--own-addresses=10.96.0.0/16,fd00:96::/112,198.18.0.0/24,fd00:198::/112",
      "--log-level=error",
    );
  }

  const ofFamily = (ips: readonly string[], family: 4 | 6): string =>
    ips.find((ip) => ip.includes(":") === (family === 6)) ?? "none";

  function targetAddressOf(
    way: string,
    family: 4 | 6,
  ): { readonly host: string; readonly port: number } {
    const [name = "", at] = way.split(": ");
    const service = services.get(name);
    const nodePort = service?.spec.ports?.[0]?.nodePort ?? 0;
    const balancers = (service?.status.loadBalancer.ingress ?? []).map(({ ip }) => ip);
    switch (at) {
      case "cluster IP":
        return { host: ofFamily(service?.spec.clusterIPs ?? [], family), port: 80 };
      case "node port":
        return { host: HOSTS.one[family], port: nodePort };
      case "node port of the other machine":
        return { host: HOSTS.two[family], port: nodePort };
      case "localhost":
        return { host: LOCALHOST[family], port: nodePort };
      case "load balancer":
        return { host: ofFamily(balancers, family), port: 80 };
      case "external IP":
        return { host: EXTERNAL[family], port: 80 };
      default:
        return { host: `${name}.default.svc.cluster.local`, port: 80 };
    }
  }

  /** Returns the answers per access method and IP family, in the format of `wanted`. */
  async function collectAnswers(
    client: Client,
    places: object,
  ): Promise<Readonly<Record<string, string>>> {
    const command = (dns?: string): string =>
      `${process.execPath} ${CLIENT} '${JSON.stringify({ places, dns })}'`;
    const dns = `${HOSTS.one[4]}:10053`;
    const asked = {
      "a pod": () => kubectl(`exec on-node-1 -- ${command()}`),
      "a pod of the other machine": () => kubectl(`exec on-two -- ${command()}`),
      "the machine": () => one.runOrThrow(command(dns)),
      "another machine": () => outside.runOrThrow(command(dns)),
    };
    return JSON.parse(await asked[client]()) as Readonly<Record<string, string>>;
  }

  it.each(CLIENTS)("route traffic from %s to the expected pods", async (client) => {
    const wanted: Record<string, string> = {};
    const places: Record<string, object> = {};
    for (const [way, answers] of Object.entries(TABLE)) {
      const answer = answers[CLIENTS.indexOf(client)] ?? "-";
      if (answer === "-") continue;
      for (const family of [4, 6] as const) {
        const name = `${way} (IPv${family})`;
        wanted[name] = ANSWERS[answer];
        places[name] = {
          ...targetAddressOf(way, family),
          family,
          enough: answer === "all" ? 3 : undefined,
        };
      }
    }
    await retryUntil(`${client} reaches all`, WAIT_MS, async () => {
      const heard = Object.entries(await collectAnswers(client, places)).map(([way, names]) => {
        const isOne = wanted[way] === ANSWERS.same && ANSWERS.all.split(" ").includes(names);
        return [way, isOne ? ANSWERS.same : names];
      });
      expect(Object.fromEntries(heard)).toEqual(wanted);
    });
  });

  it("tell load balancers how many pods a machine has, across all its nodes", async () => {
    const port = services.get("outside-local")?.spec.healthCheckNodePort;
    for (const [{ 4: host }, count] of [[HOSTS.one, 2] as const, [HOSTS.two, 1] as const]) {
      const answer = await outside.runOrThrow(`curl -sS -m5 http://${host}:${port}`);
      expect(answer).toContain(`"localEndpoints": ${count},`);
    }
  });

  it("route pods to the API server", async () => {
    const url = "https://$KUBERNETES_SERVICE_HOST:$KUBERNETES_SERVICE_PORT/version";
    for (const node of NODES) {
      expect(await kubectl(`exec on-${node} -- sh -c 'curl -ksS -m5 ${url}'`)).toContain("gitV");
    }
  });

  it(
    "start the first pod of an idle workload when a client connects",
    { timeout: 4 * WAIT_MS },
    async () => {
      await kubectl("create -f -", JSON.stringify({ apiVersion: "v1", kind: "List", items: IDLE }));
      const ip = await kubectl("get service idle -o 'jsonpath={.spec.clusterIP}'");
      const request = `curl -sS -m60 http://${ip}`;
      await retryUntil("the workload has no pods", WAIT_MS, async () => {
        const replicas = await kubectl("get deployment idle -o 'jsonpath={.spec.replicas}'");
        expect(replicas).toBe("0");
        expect(await kubectl("get pods --selector app=idle -o name")).toBe("");
      });
      const answers = await Promise.all([
        kubectl(`exec on-two -- ${request}`),
        one.runOrThrow(request),
        kubectl(`exec on-node-1 -- ${request}`),
      ]);
      for (const answer of answers) expect(answer).toMatch(/^idle-/);
    },
  );

  it("leave the machine's network as it was", async () => {
    await stopAll();
    expect(await one.runOrThrow("ip -brief link | grep -c ^")).toBe("2"); // Only lo and eth0.
    expect(await one.runOrThrow("nft list tables")).toBe("");
    expect(await one.runOrThrow("ls /run/netns")).toBe("");
  });
});

/** A deployment that stops without traffic. */
const IDLE: readonly object[] = [
  {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "idle" },
    spec: {
      selector: { matchLabels: { app: "idle" } },
      template: {
        metadata: { labels: { app: "idle" } },
        spec: {
          containers: [{ name: "c", image: "host", command: ["node", "-e", SERVER] }],
          terminationGracePeriodSeconds: 0,
        },
      },
    },
  },
  {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "idle" },
    spec: { selector: { app: "idle" }, ports: [{ port: 80 }] },
  },
  {
    apiVersion: "autoscaling/v2",
    kind: "HorizontalPodAutoscaler",
    metadata: { name: "idle", annotations: { "sagong.dev/idle-timeout": "10s" } },
    spec: {
      scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "idle" },
      minReplicas: 0,
      maxReplicas: 1,
    },
  },
];

const BOTH = { selector: { app: "web" }, ipFamilyPolicy: "RequireDualStack" };
const service = (name: string, spec: object): object => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name },
  spec: { ...BOTH, ports: [{ port: 80 }], ...spec },
});
const OBJECTS: readonly object[] = [
  ...NODES.map((nodeName) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: `on-${nodeName}`, labels: { app: "web" } },
    spec: {
      nodeName,
      containers: [{ name: "c", image: "host", command: ["node", "-e", SERVER] }],
      terminationGracePeriodSeconds: 0,
    },
  })),
  service("web", { type: "LoadBalancer", externalIPs: Object.values(EXTERNAL) }),
  service("headless", { clusterIP: "None" }),
  service("sticky", { type: "NodePort", sessionAffinity: "ClientIP" }),
  service("plain", { type: "NodePort", ipFamilyPolicy: "SingleStack" }),
  service("inside-local", { internalTrafficPolicy: "Local" }),
  service("outside-local", { type: "LoadBalancer", externalTrafficPolicy: "Local" }),
  {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "alias" },
    spec: { type: "ExternalName", externalName: "headless.default.svc.cluster.local" },
  },
];
