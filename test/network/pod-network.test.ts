/**
 * Pods with their own networks on two machines, which are network namespaces. The tests cover which
 * pods reach each other and with which source address over both IP families, the state that a
 * killed agent restores, and the cleanup.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { realClock, removeTreeSync } from "@sagong/base/real";
import { openPki, writeKubeconfig } from "@sagong/client/pki";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasMachines, type Lan, type Machine, openLan } from "../support/machines.ts";
import { findTool, type Outcome } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { SAGONG } from "../support/sagong-program.ts";
import { spawnDaemon } from "../support/spawn-daemon.ts";

const kubectlPath = findTool("kubectl");
const WAIT_MS = 60_000;
const ADDRESSES = { a: "10.10.0.1", b: "10.10.0.2" } as const;
/** Responds with the address of the client, or with the requested number of bytes. */
const SERVER = `require("http").createServer((request, response) => {
  const size = Number(request.url.split("size=")[1] ?? 0);
  response.end(size ? "x".repeat(size) : request.socket.remoteAddress.replace("::ffff:", ""));
}).listen(8080)`;

interface PodView {
  readonly status: {
    readonly podIPs: readonly { readonly ip: string }[];
    readonly hostIP: string;
    readonly conditions: readonly { readonly type: string; readonly status: string }[];
  };
}

describe.skipIf(!hasMachines() || kubectlPath === undefined)("pods with their own networks", () => {
  const dir = mkdtempSync(`${tmpdir()}/sagong-pod-network-`);
  const server = `https://${ADDRESSES.a}:6443`;
  const daemons: ChildProcess[] = [];
  let lan: Lan;
  let a: Machine;
  let b: Machine;
  let nodeA: ChildProcess;
  let nodeB: ChildProcess;

  function start(machine: Machine, ...args: readonly string[]): ChildProcess {
    const [program = "", ...words] = [...machine.prefix, process.execPath, SAGONG, ...args];
    const child = spawnDaemon(program, words);
    daemons.push(child);
    return child;
  }

  const startNode = (machine: Machine, name: "a" | "b"): ChildProcess =>
    start(
      machine,
      "node",
      `--node-name=${name}`,
      `--kubeconfig=${dir}/${name}.kubeconfig`,
      `--data-dir=${dir}/${name}`,
      `--address=${ADDRESSES[name]}`,
      "--network=pods",
      "--shutdown-grace-period=5s", // The agent's pods end with it, unless it is killed.
      `--cni-conf-dir=${dir}/cni-${name}`,
      "--log-level=error",
    );

  const kubectl = (...args: readonly string[]): Promise<Outcome> =>
    a.run([kubectlPath ?? "", `--kubeconfig=${dir}/kubeconfig`, ...args]);

  async function kubectlOrThrow(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await kubectl(...args);
    if (code !== 0) throw new Error(`kubectl ${args.join(" ")}: ${stderr}${stdout}`);
    return stdout.trim();
  }

  async function run(name: string, node: string, spec: object = {}): Promise<void> {
    const container = { name: "c", image: "host", command: ["node", "-e", SERVER] };
    const pod = {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name },
      spec: {
        nodeName: node,
        containers: [container],
        terminationGracePeriodSeconds: 0,
        ...spec,
      },
    };
    const { code, stderr } = await apply(pod);
    expect([code, stderr]).toEqual([0, ""]);
  }

  async function applyPolicy(name: string, spec: object): Promise<void> {
    const [apiVersion, kind] = ["networking.k8s.io/v1", "NetworkPolicy"];
    expect(await apply({ apiVersion, kind, metadata: { name }, spec })).toMatchObject({
      code: 0,
    });
  }

  const apply = (object: object): Promise<Outcome> =>
    a.run([kubectlPath ?? "", `--kubeconfig=${dir}/kubeconfig`, "create", "-f", "-"], {
      input: JSON.stringify(object),
    });

  const get = async (name: string): Promise<PodView> =>
    JSON.parse(await kubectlOrThrow("get", "pod", name, "-o", "json")) as PodView;

  async function addressesOf(name: string): Promise<readonly [v4: string, v6: string]> {
    await kubectlOrThrow("wait", "--for=condition=Ready", `pod/${name}`, "--timeout=60s");
    const [v4, v6] = (await get(name)).status.podIPs;
    return [v4?.ip ?? "", v6?.ip ?? ""];
  }

  /** Client address that the server at `place` sees, once it answers. */
  const readClientAddress = (place: string, from: (words: readonly string[]) => Promise<Outcome>) =>
    retryUntil(`an answer of ${place}`, WAIT_MS, async () => {
      const { code, stdout, stderr } = await from(["curl", "-gsS", "-m5", `http://${place}`]);
      if (code !== 0) throw new Error(stderr);
      return stdout;
    });
  const waitUntilClosed = (place: string, from: (words: readonly string[]) => Promise<Outcome>) =>
    retryUntil(`${place} is closed`, WAIT_MS, async () => {
      const { stderr } = await from(["curl", "-gsS", "-m1", `http://${place}`]);
      expect(stderr).toContain("timed out");
    });
  const fromPod = (name: string) => (words: readonly string[]) =>
    kubectl("exec", name, "--", ...words);

  beforeAll(async () => {
    lan = await openLan({
      a: [`${ADDRESSES.a}/24`, "fd00:10::1/64"],
      b: [`${ADDRESSES.b}/24`, "fd00:10::2/64"],
    });
    [a, b] = lan.machines as readonly [Machine, Machine];
    const pki = await openPki(`${dir}/pki`, { clock: realClock() });
    for (const name of ["a", "b"] as const) {
      const pair = await pki.nodeCertificate(name, [ADDRESSES[name]]);
      const user = `system:node:${name}`;
      writeKubeconfig(`${dir}/${name}.kubeconfig`, { server, ca: pki.ca, user, pair });
    }
    start(a, "store", `--data-dir=${dir}/store`, "--log-level=warn");
    start(
      a,
      "apiserver",
      `--bind-address=${ADDRESSES.a}`,
      `--cert-dir=${dir}/pki`,
      `--kubeconfig=${dir}/kubeconfig`,
      "--log-level=warn",
    );
    await retryUntil("the API server answers", WAIT_MS, () =>
      kubectlOrThrow("get", "--raw", "/readyz"),
    );
    const clients = [`--kubeconfig=${dir}/kubeconfig`, "--log-level=warn"];
    start(
      a,
      "controller-manager",
      ...clients,
      "--allocate-node-cidrs",
      "--cluster-cidr=10.244.0.0/16,fd00:244::/48",
    );
    await a.runOrThrow("echo 0 | tee /proc/sys/net/bridge/bridge-nf-call-*tables");
    nodeA = startNode(a, "a");
    nodeB = startNode(b, "b");
    await retryUntil("both nodes are ready", WAIT_MS, () =>
      kubectlOrThrow("wait", "--for=condition=Ready", "node/a", "node/b", "--timeout=30s"),
    );
    // These tests begin with plain routes. tunnels.test.ts has the default of new nodes.
    await kubectlOrThrow("annotate", "node", "a", "sagong.dev/tunnel-");
    await run("web-a", "a");
    await run("other-a", "a");
    await run("web-b", "b");
  });

  afterAll(async () => {
    for (const child of daemons.toReversed()) {
      if (child.exitCode !== null || child.signalCode !== null) continue;
      child.kill("SIGTERM");
      await once(child, "exit");
    }
    await lan.close();
    removeTreeSync(dir);
  });

  it("have an address in each IP family, which pods on both machines can see", async () => {
    const places = [await addressesOf("other-a"), await addressesOf("web-b")];
    const own = await addressesOf("web-a");
    expect(own[0]).toMatch(/^10\.244\.\d\.2$/);
    expect(own[1]).toMatch(/^fd00:244:/);
    for (const [v4, v6] of places) {
      expect(await readClientAddress(`${v4}:8080`, fromPod("web-a"))).toBe(own[0]);
      expect(await readClientAddress(`[${v6}]:8080`, fromPod("web-a"))).toBe(own[1]);
    }
  });

  it("have traffic metrics", async () => {
    await addressesOf("web-a");
    const metrics = await kubectlOrThrow("get", "--raw", "/api/v1/nodes/a/proxy/metrics/cadvisor");
    for (const direction of ["receive", "transmit"])
      expect(metrics).toMatch(
        new RegExp(
          `^container_network_${direction}_bytes_total{.*interface="eth0".*namespace="default",pod="web-a"} \\d`,
          "m",
        ),
      );
  });

  it("are reachable from both machines, and keep their source address", async () => {
    const [v4, v6] = await addressesOf("web-b");
    for (const machine of [a, b]) {
      await readClientAddress(`${v4}:8080`, (words) => machine.run(words));
      await readClientAddress(`[${v6}]:8080`, (words) => machine.run(words));
    }
    await run("host-a", "a", { hostNetwork: true });
    expect(await addressesOf("host-a")).toEqual([ADDRESSES.a, ""]);
    expect(await readClientAddress(`${ADDRESSES.a}:8080`, fromPod("web-b"))).toBe(v4);
  });

  it("can use a host port, and release it together with their address", async () => {
    const ports = [{ containerPort: 8080, hostPort: 8088 }];
    const container = { name: "c", image: "host", command: ["node", "-e", SERVER], ports };
    await run("port-b", "b", { containers: [container] });
    const [v4] = await addressesOf("port-b");
    await readClientAddress(`${ADDRESSES.b}:8088`, fromPod("web-a"));
    await readClientAddress("127.0.0.1:8088", (words) => b.run(words));
    await kubectlOrThrow("delete", "pod", "port-b");
    await retryUntil("the address is free", WAIT_MS, async () => {
      expect(readdirSync(`${dir}/b/runtime/network/addresses/sagong`)).not.toContain(v4);
      expect(await b.runOrThrow("iptables -t nat -S")).not.toContain("8088");
    });
  });

  it("answer the first request at an address that a deleted pod had", async () => {
    const visit = async (name: string): Promise<readonly string[]> => {
      // The plug-in host-local then takes the lowest free address.
      await b.runOrThrow(`rm ${dir}/b/runtime/network/addresses/sagong/last_reserved_ip.*`);
      await run(name, "b");
      const [v4, v6] = await addressesOf(name);
      await readClientAddress("localhost:8080", fromPod(name));
      for (const host of [v4, `[${v6}]`]) {
        // A retry would hide a stale entry of the neighbour table, which lasts for 8 s or more.
        const curl = ["curl", "-gsS", "-m5", `http://${host}:8080`];
        for (const { stderr } of await Promise.all([b.run(curl), fromPod("web-b")(curl)]))
          expect.soft(stderr, host).toBe("");
      }
      await kubectlOrThrow("delete", "pod", name);
      await retryUntil("the address is free", WAIT_MS, async () => {
        const taken = readdirSync(`${dir}/b/runtime/network/addresses/sagong`);
        expect(taken.filter((address) => address === v4 || address === v6)).toEqual([]);
      });
      return [v4, v6];
    };
    await addressesOf("web-b");
    expect(await visit("first-b")).toEqual(await visit("second-b"));
  });

  // Kubernetes: HostPort validates that there is no conflict between pods with same hostPort but different hostIP and protocol [LinuxOnly]
  it("can share a host port on different addresses and protocols", async () => {
    const pods = [
      { name: "port-local", hostIP: "127.0.0.1", protocol: "TCP" },
      { name: "port-tcp", hostIP: ADDRESSES.b, protocol: "TCP" },
      { name: "port-udp", hostIP: ADDRESSES.b, protocol: "UDP" },
    ];
    const serve = `
        require("http").createServer((_, response) => response.end(process.env.HOSTNAME)).listen(80);
        const socket = require("dgram").createSocket("udp4");
        socket.on("message", (_, { port, address }) => socket.send(process.env.HOSTNAME, port, address));
        socket.bind(80);
      `;
    const ask = `
        const socket = require("dgram").createSocket("udp4");
        socket.on("message", (text) => (console.log(String(text)), process.exit()));
        socket.send("who", 8089, "${ADDRESSES.b}");
        setTimeout(() => process.exit(1), 1000);
      `;
    for (const { name, ...where } of pods) {
      const ports = [{ containerPort: 80, hostPort: 8089, ...where }];
      const container = { name: "c", image: "host", command: ["node", "-e", serve], ports };
      await run(name, "b", { containers: [container] });
    }
    for (const { name } of pods) await addressesOf(name);
    const onB = (words: readonly string[]): Promise<Outcome> => b.run(words);
    expect(await readClientAddress("127.0.0.1:8089", onB)).toBe("port-local");
    expect(await readClientAddress(`${ADDRESSES.b}:8089`, onB)).toBe("port-tcp");
    await retryUntil("the pod answers over UDP", WAIT_MS, async () => {
      const { stdout } = await a.run([process.execPath, "-e", ask]);
      expect(stdout.trim()).toBe("port-udp");
    });
    await kubectlOrThrow("delete", "pod", ...pods.map(({ name }) => name));
  });

  it("keep their network when the agent is killed, and get a new network if theirs is broken", async () => {
    const before = await addressesOf("web-b");
    await run("broken-b", "b");
    const [broken] = await addressesOf("broken-b");
    nodeB.kill("SIGKILL");
    await once(nodeB, "exit");
    expect(await readClientAddress(`${before[0]}:8080`, fromPod("web-a"))).toBe(
      (await addressesOf("web-a"))[0],
    );
    const cut = `ip -n $n address show to ${broken} | grep -q eth0 && ip -n $n link delete eth0`;
    await b.runOrThrow(`for n in $(ls /run/netns); do ${cut}; done; true`);
    nodeB = startNode(b, "b");
    await retryUntil("the next agent runs commands in it", WAIT_MS, async () => {
      const addresses = await kubectlOrThrow("exec", "web-b", "--", "hostname", "-I");
      expect(addresses.split(" ").toSorted()).toEqual([...before].toSorted());
    });
    const own = (await addressesOf("web-a"))[0];
    const restarts = await retryUntil("the other pod runs again", WAIT_MS, async () => {
      const [v4 = ""] = (await kubectlOrThrow("exec", "broken-b", "--", "hostname", "-I")).split(
        " ",
      );
      expect(await readClientAddress(`${v4}:8080`, fromPod("web-a"))).toBe(own);
      return kubectlOrThrow("get", "pod", "broken-b", "-o", "jsonpath={..restartCount}");
    });
    expect(Number(restarts)).toBeGreaterThan(0);
    await kubectlOrThrow("delete", "pod", "broken-b");
  });

  it("wait while plug-ins fail, report why, and start once the plug-ins work", async () => {
    mkdirSync(`${dir}/cni-b`, { recursive: true });
    const list = { cniVersion: "1.0.0", name: "broken", plugins: [{ type: "missing" }] };
    writeFileSync(`${dir}/cni-b/1.conflist`, JSON.stringify(list));
    await run("late-b", "b");
    await retryUntil("an event says why", WAIT_MS, async () => {
      const events = await kubectlOrThrow("events", "--for=pod/late-b");
      expect(events).toMatch(
        /FailedCreatePodSandBox .*Failed to create pod sandbox: .*failed to find plugin "missing" in path/,
      );
    });
    const { conditions } = (await get("late-b")).status;
    expect(conditions.find(({ type }) => type === "PodReadyToStartContainers")?.status).toBe(
      "False",
    );
    await retryUntil("only the other pod has a namespace", WAIT_MS, async () => {
      expect(await b.runOrThrow("ls /run/netns | wc -l")).toBe("1");
    });
    rmSync(`${dir}/cni-b/1.conflist`);
    await addressesOf("late-b");
  });

  it("reach each other through a tunnel if a router is between the machines", async () => {
    // From here on, each machine is in its own subnet, and `a` is the only route to the other.
    await b.runOrThrow(`ip address delete ${ADDRESSES.b}/24 dev eth0`);
    await b.runOrThrow(`ip address add ${ADDRESSES.b}/32 dev eth0`);
    await b.runOrThrow(
      `ip route add 10.10.0.254 dev eth0 && ip route add ${ADDRESSES.a} via 10.10.0.254`,
    );
    await a.runOrThrow("ip address add 10.10.0.253/32 dev eth0");
    await a.runOrThrow(`ip route add ${ADDRESSES.b}/32 via 10.10.0.254`);
    await lan.router.runOrThrow("ip address add 10.10.0.254/24 dev br0");
    await lan.router.runOrThrow("echo 1 >/proc/sys/net/ipv4/ip_forward");
    await b.runOrThrow("echo 2 >/proc/sys/net/ipv4/conf/all/rp_filter"); // systemd's default.
    // The agents are not notified. They check their routes when a node is added, or after half a
    // minute.
    await apply({ apiVersion: "v1", kind: "Node", metadata: { name: "c" } });
    await retryUntil("both have a tunnel", WAIT_MS, async () => {
      for (const machine of [a, b]) {
        expect(await machine.runOrThrow("ip route")).toMatch(
          /10.244.\d.0\/24 via 10.244.\d.0 dev sagong-vxlan/,
        );
      }
    });
    await kubectlOrThrow("delete", "node", "c");
    const own = await addressesOf("web-a");
    const [v4, v6] = await addressesOf("web-b");
    expect(await readClientAddress(`${v4}:8080`, fromPod("web-a"))).toBe(own[0]);
    expect(await readClientAddress(`[${v6}]:8080`, fromPod("web-a"))).toBe(own[1]);
    // Several packets that are larger than the tunnel's MTU.
    const size = await a.runOrThrow(`curl -sS -m20 http://${v4}:8080/?size=3000000 | wc -c`);
    expect(size).toBe("3000000");
  });

  it("obey network policies, whichever machine the other pod is on", async () => {
    const places = await addressesOf("web-b");
    await kubectlOrThrow("label", "pod", "web-b", "app=web");
    await kubectlOrThrow("label", "pod", "web-a", "app=client");
    await applyPolicy("clients-only", {
      podSelector: { matchLabels: { app: "web" } },
      ingress: [{ from: [{ podSelector: { matchLabels: { app: "client" } } }] }],
    });
    const [v4, v6] = places;
    for (const place of [`${v4}:8080`, `[${v6}]:8080`]) {
      await waitUntilClosed(place, fromPod("other-a"));
      await readClientAddress(place, fromPod("web-a"));
      await readClientAddress(place, (words) => b.run(words));
    }
    await kubectlOrThrow("delete", "networkpolicy", "clients-only");
    await readClientAddress(`${v4}:8080`, fromPod("other-a"));
  });

  it("obey network policies on one machine, even if bridge netfilter was off", async () => {
    const [v4, v6] = await addressesOf("web-a");
    const { stdout } = await fromPod("web-a")(["ip", "-6", "address", "show", "dev", "eth0"]);
    const linkLocal = /fe80:[^/]+/.exec(stdout)?.[0];
    expect(linkLocal).toBeDefined();
    await applyPolicy("nobody-in", { podSelector: { matchLabels: { app: "client" } } });
    for (const place of [`${v4}:8080`, `[${v6}]:8080`, `[${linkLocal}%25eth0]:8080`])
      await waitUntilClosed(place, fromPod("other-a"));
    await kubectlOrThrow("delete", "networkpolicy", "nobody-in");
    await readClientAddress(`${v4}:8080`, fromPod("other-a"));
  });

  it("obey a later network policy on a kernel without bridge netfilter", async () => {
    await a.runOrThrow(`
      echo 0 | tee /proc/sys/net/bridge/bridge-nf-call-*tables
      mount -t tmpfs none /proc/sys/net/bridge`);
    await run("new-a", "a");
    await addressesOf("new-a");
    nodeA.kill("SIGKILL");
    await once(nodeA, "exit");
    nodeA = startNode(a, "a");
    const [v4, v6] = await addressesOf("web-a");
    const places = [`${v4}:8080`, `[${v6}]:8080`];
    const clients = ["other-a", "new-a"];
    for (const name of clients) {
      const own = await addressesOf(name);
      const seen = places.map((place) => readClientAddress(place, fromPod(name)));
      expect(await Promise.all(seen)).toEqual(own);
    }
    await applyPolicy("nobody-in", { podSelector: { matchLabels: { app: "client" } } });
    await Promise.all(
      clients.flatMap((name) => places.map((place) => waitUntilClosed(place, fromPod(name)))),
    );
    await kubectlOrThrow("delete", "networkpolicy", "nobody-in");
    await readClientAddress(`${v4}:8080`, fromPod("other-a"));
    expect(await kubectlOrThrow("get", "pod", "web-a", "-o=jsonpath={..restartCount}")).toBe("0");

    await a.runOrThrow(`
      umount /proc/sys/net/bridge
      echo 1 | tee /proc/sys/net/bridge/bridge-nf-call-ip*tables`);
    await retryUntil("the node uses the module again", WAIT_MS, async () =>
      expect(await a.runOrThrow("nft list tables; ip link")).not.toMatch(/table bridge|PROMISC/),
    );
  });

  it("obey a new network policy while the machine is busy", async () => {
    const [v4] = await addressesOf("web-a");
    await readClientAddress(`${v4}:8080`, fromPod("other-a"));
    const hogs = Array.from({ length: 12 }, () =>
      spawn("sh", ["-c", "while :; do :; done"], { detached: true, stdio: "ignore" }),
    );
    try {
      await applyPolicy("nobody-in", { podSelector: { matchLabels: { app: "client" } } });
      await waitUntilClosed(`${v4}:8080`, fromPod("other-a"));
    } finally {
      for (const hog of hogs) hog.kill("SIGKILL");
    }
    await kubectlOrThrow("delete", "networkpolicy", "nobody-in");
    await readClientAddress(`${v4}:8080`, fromPod("other-a"));
  });

  it("obey network policies before their first container starts", async () => {
    const [v4] = await addressesOf("web-a");
    await applyPolicy("nobody-out", { podSelector: {}, policyTypes: ["Egress"] });
    await waitUntilClosed(`${v4}:8080`, fromPod("web-b"));
    const asks = `require("http").get("http://${v4}:8080", () => process.exit(1)).setTimeout(1000, () => process.exit(0))`;
    const container = { name: "c", image: "host", command: ["node", "-e", asks] };
    await run("early", "b", { containers: [container], restartPolicy: "Never" });
    await kubectlOrThrow(
      "wait",
      "--for=jsonpath={.status.phase}=Succeeded",
      "pod/early",
      "--timeout=60s",
    );
  });
});
