/**
 * Two nodes on a switch that drops the addresses of pods, as rented networks do. They begin with
 * VXLAN, and change over to WireGuard while their pods run. The tests depend on their order.
 */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { realClock, removeTreeSync } from "@sagong/base/real";
import { openPki, writeKubeconfig } from "@sagong/client/pki";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hasMachines, type Lan, type Machine, openLan } from "../support/machines.ts";
import { SAGONG } from "../support/sagong-program.ts";
import { spawnDaemon } from "../support/spawn-daemon.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const kubectlPath = findTool("kubectl");
const WAIT_MS = 60_000;
const SERVER = `http.createServer(({ socket }, response) => {
  response.end(socket.remoteAddress.replace("::ffff:", "").padEnd(100000));
}).listen(8080);
const udp = dgram.createSocket("udp4", (data, from) => udp.send(data, from.port, from.address));
udp.bind(8080);`;
/** A connected socket accepts only answers from the address that it has asked. */
const ASK_UDP = `const udp = dgram.createSocket("udp4", () => process.exit());
udp.on("error", console.error);
udp.connect(8080, process.argv[1], () => setInterval(() => udp.send(Buffer.alloc(3000)), 100));`;
const SWITCH = `table bridge cloud {
  counter clear {}
  chain filter {
    type filter hook prerouting priority 0
    meta l4proto { tcp, udp } th dport { 8080, 8472 } counter name clear
    meta l4proto { tcp, udp } th sport 8080 counter name clear
    ip saddr 10.244.0.0/16 drop; ip daddr 10.244.0.0/16 drop
    ip6 saddr fd00:244::/48 drop; ip6 daddr fd00:244::/48 drop
  }
}`;

const addressOf = ({ name }: Machine): string => (name === "a" ? "10.10.0.1" : "10.10.0.2");
const inPod = (line: string): string => `nsenter --net=$(ls -d /run/netns/*) ${line}`;
const curl = (host: string): string => `curl -gsS -m5 http://${host}:8080`;
const readKey = (machine: Machine): Promise<string> =>
  machine.runOrThrow("wg show all public-key | cut -f2");
const waitFor = (machine: Machine, line: string): Promise<string> =>
  retryUntil(line, WAIT_MS, () => machine.runOrThrow(line));

describe.skipIf(!hasMachines() || !kubectlPath || !findTool("wg"))("tunnels between nodes", () => {
  const dir = mkdtempSync(`${tmpdir()}/sagong-tunnels-`);
  const kubectl = `${kubectlPath} --kubeconfig=${dir}/kubeconfig`;
  const daemons = new Map<string, ChildProcess>();
  const pods = new Map<Machine, readonly string[]>();
  let lan: Lan;
  let a: Machine;
  let b: Machine;

  function start(name: string, machine: Machine, line: string): void {
    const [program, ...words] = [...machine.prefix, process.execPath, SAGONG];
    daemons.set(name, spawnDaemon(program, [...words, ...line.trim().split(/\s+/)]));
  }

  async function stop(name: string, signal: NodeJS.Signals): Promise<void> {
    const child = daemons.get(name);
    if (child?.kill(signal)) await once(child, "exit");
  }

  async function restartNode(machine: Machine, flags = ""): Promise<void> {
    const { name } = machine;
    await stop(name, "SIGKILL");
    const line = `node --node-name=${name} --kubeconfig=${dir}/${name}.kubeconfig --data-dir=${dir}/${name}
      --node-ip=${addressOf(machine)},fd00:10::${name} --network=pods --cni-conf-dir=${dir}/cni
      --shutdown-grace-period=5s ${flags}`;
    start(name, machine, line);
  }

  async function runPod(name: string, spec: object): Promise<readonly string[]> {
    const readinessProbe = { tcpSocket: { port: 8080 }, periodSeconds: 1 };
    const containers = [
      { name: "c", image: "host", command: ["node", "-e", SERVER], readinessProbe },
    ];
    const pod = {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name },
      spec: { containers, ...spec },
    };
    await a.runOrThrow(`${kubectl} create -f -`, { input: JSON.stringify(pod) });
    const wait = `${kubectl} wait --for=condition=Ready pod/${name} -o 'jsonpath={.status.podIPs[*].ip}'`;
    return (await waitFor(a, wait)).split(" ");
  }

  /** Checks each way from `a` to `b`, and the client's address that the server sees. */
  async function expectAllPaths(): Promise<void> {
    const [own4, own6] = pods.get(a) ?? [];
    const [v4 = "", v6] = pods.get(b) ?? [];
    expect(await waitFor(a, inPod(curl(v4)))).toBe(own4);
    expect(await waitFor(a, inPod(curl(`[${v6}]`)))).toBe(own6);
    expect(await waitFor(a, curl(v4))).toBe(addressOf(a));
    expect(await waitFor(a, inPod(curl(addressOf(b))))).toBe(own4);
    expect(await waitFor(a, inPod(curl("[fd00:10::b]")))).toBe(own6);
    for (const host of [v4, addressOf(b)])
      await a.runOrThrow(inPod(`timeout 20 ${process.execPath} -e '${ASK_UDP}' ${host}`));
  }

  const takeClearCount = (): Promise<string> =>
    lan.router.runOrThrow("nft reset counter bridge cloud clear");

  beforeAll(async () => {
    lan = await openLan({
      a: ["10.10.0.1/24", "fd00:10::a/64"],
      b: ["10.10.0.2/24", "fd00:10::b/64"],
    });
    [a, b] = lan.machines as readonly [Machine, Machine];
    await lan.router.runOrThrow(
      `ip address add 10.10.0.254/24 dev br0 && echo '${SWITCH}' | nft -f -`,
    );
    const pki = await openPki(`${dir}/pki`, { clock: realClock() });
    start("store", a, `store --data-dir=${dir}/store`);
    for (const machine of [a, b]) {
      const { name } = machine;
      await machine.runOrThrow(`ip link set eth0 mtu 1450 && ip route add default via 10.10.0.254 &&
        sysctl net.ipv4.conf.all.rp_filter=1 && mkdir -p /run/wireguard && mount -t tmpfs own /run/wireguard`);
      const pair = await pki.nodeCertificate(name, [addressOf(machine)]);
      const server = `https://${addressOf(a)}:6443`;
      writeKubeconfig(`${dir}/${name}.kubeconfig`, { server, ca: pki.ca, user: name, pair });
    }
    const admin = `--kubeconfig=${dir}/kubeconfig`;
    start("api", a, `apiserver --bind-address=${addressOf(a)} --cert-dir=${dir}/pki ${admin}`);
    await waitFor(a, `${kubectl} get --raw /readyz`);
    const ranges = "--allocate-node-cidrs --cluster-cidr=10.244.0.0/16,fd00:244::/48";
    start("controllers", a, `controller-manager ${admin} ${ranges}`);
    for (const machine of [a, b]) await restartNode(machine);
    await waitFor(a, `${kubectl} wait --for=condition=Ready node/a node/b`);
    for (const machine of [a, b])
      pods.set(machine, await runPod(machine.name, { nodeName: machine.name }));
    await runPod("host", { nodeName: "b", hostNetwork: true });
  });

  afterAll(async () => {
    for (const name of [...daemons.keys()].toReversed()) await stop(name, "SIGTERM");
    await lan.close();
    removeTreeSync(dir);
  });

  it("connect pods by default", expectAllPaths);

  it("give pods the link's MTU, and keep router advertisements", async () => {
    expect(await a.runOrThrow(inPod("ip link show eth0"))).toContain("mtu 1450");
    expect(await a.runOrThrow("sysctl -n net.ipv6.conf.eth0.accept_ra")).toBe("2");
  });

  it("change over to WireGuard one node after another", async () => {
    await restartNode(a, "--encrypt");
    await waitFor(a, `${kubectl} get node a -o yaml | grep wireguard-key`);
    await expectAllPaths();
    await restartNode(b, "--encrypt");
    for (const machine of [a, b]) await waitFor(machine, "! ip link show sagong-vxlan");
    expect(await takeClearCount()).not.toContain("packets 0 ");
    await expectAllPaths();
    expect(await takeClearCount()).toContain("packets 0 ");
  });

  it("outlive the agent, and keep their key", async () => {
    const key = await readKey(a);
    await stop("a", "SIGKILL");
    await expectAllPaths();
    await a.runOrThrow(`${kubectl} annotate node a sagong.dev/wireguard-key-`);
    await restartNode(a, "--encrypt");
    await waitFor(a, `${kubectl} get node a -o yaml | grep -F ${key}`);
    await waitFor(b, "! ip link show sagong-vxlan");
    await expectAllPaths();
  });

  it("send nothing in the clear while the device is gone, and create it again", async () => {
    await takeClearCount();
    daemons.get("a")?.kill("SIGSTOP");
    await a.runOrThrow("ip link delete $(wg show interfaces)");
    const [v4 = ""] = pods.get(b) ?? [];
    for (const line of [curl(v4), inPod(curl(v4)), inPod(curl(addressOf(b)))])
      await a.run(["sh", "-c", `${line} -m0.5`]);
    daemons.get("a")?.kill("SIGCONT");
    await expectAllPaths();
    expect(await takeClearCount()).toContain("packets 0 ");
  });

  it("leave nothing after a stop, and forget a deleted node", async () => {
    await stop("b", "SIGTERM");
    const state = "ip link; ip rule; ip -6 rule; ip route show table all; nft list ruleset";
    expect(await b.runOrThrow(state)).not.toMatch(/sagong|51871/);
    await waitFor(b, "! ss -uln | grep 51871");
    await a.runOrThrow(`${kubectl} delete node b`);
    await waitFor(a, "! { wg show all peers; ip route; } | grep sagong-wg");
    await a.runOrThrow(`! ${curl(pods.get(b)?.[0] ?? "")} -m0.5`);
    expect(await takeClearCount()).toContain("packets 0 ");
  });
});
