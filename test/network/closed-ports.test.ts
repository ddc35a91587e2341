/** The table of `--firewall` in the real kernel, with a stranger and a node on the machine's link. */
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { NODES } from "@sagong/api";
import { silentLogger, VirtualClock } from "@sagong/base";
import { realClock, removeTreeSync } from "@sagong/base/real";
import { openMemoryCluster } from "@sagong/insight/fork";
import { Nftables } from "@sagong/network/nftables";
import { Firewall, FIREWALL_ALLOW } from "@sagong/orchestrator/parts";
import { expect, it, onTestFinished } from "vitest";
import { hasMachines, type Machine, openLan } from "../support/machines.ts";
import { retryUntil } from "../support/until.ts";

const OPTIONS = {
  nodeName: "own",
  podIps: "10.244.0.0/16",
  serviceIps: "10.96.0.0/16",
  tcpPorts: [6443],
  udpPorts: [],
  allowed: [],
  firstPeers: [],
};
/** A service, the ingress's node port and a project's node port. Their endpoints are on the node. */
const PROXY = `table ip proxy {
  chain in { type nat hook prerouting priority -100; ip daddr 10.96.0.5 dnat to 10.244.1.5; tcp dport 30080 dnat to 10.40.0.2:10080; tcp dport 30001 dnat to 10.244.1.5; }
  chain out { type nat hook postrouting priority 100; masquerade; }
}`;
const OPEN = ["tcp/10.40.0.1/22", "tcp/fd40::1/22", "udp/10.40.0.1/51871", "tcp/10.40.0.1/30001"];
const CLOSED = [
  "tcp/10.40.0.1/6443",
  "tcp/fd40::1/6443",
  "udp/10.40.0.1/8472",
  "tcp/10.40.0.1/30080",
  "tcp/10.244.1.5/80",
  "tcp/10.96.0.5/80",
];

it.skipIf(!hasMachines())(
  "Firewall admits nodes and annotated ranges, and restores its table",
  async () => {
    const lan = await openLan({
      own: ["10.40.0.1/24", "fd40::1/64"],
      node: ["10.40.0.2/24", "10.244.1.5/32"],
      stranger: ["10.40.0.3/24", "fd40::3/64"],
    });
    onTestFinished(() => lan.close());
    const [own, node, stranger] = lan.machines as readonly [Machine, Machine, Machine];
    await own.runOrThrow(`cd /proc/sys/net/ipv4 && echo 1 >ip_forward &&
    echo 0 | tee icmp_ratelimit conf/*/send_redirects && ip route add 10.244.1.0/24 via 10.40.0.2 && nft '${PROXY}'`);
    await stranger.runOrThrow("ip route add default via 10.40.0.1");
    const dataDir = mkdtempSync(`${tmpdir()}/sagong-closed-`);
    onTestFinished(() => removeTreeSync(dataDir));
    const cluster = await openMemoryCluster({ clock: realClock() });
    onTestFinished(() => cluster.close());
    const { client } = cluster;
    const clock = new VirtualClock();
    const nftables = new Nftables({ command: [...own.prefix, "nft"] });
    const start = (): Promise<Firewall> =>
      Firewall.start({ ...OPTIONS, dataDir }, { client, clock, nftables, logger: silentLogger });
    const expectAnswers = (
      from: Machine,
      expected: readonly string[],
      tried = [...OPEN, ...CLOSED],
    ): Promise<void> =>
      retryUntil(`answers to ${from.name}`, 30_000, async () => {
        clock.advance(60_000);
        expect(await listAnswering(from, tried)).toEqual(expected);
      });
    const api = CLOSED.slice(0, 1);

    let firewall = await start();
    onTestFinished(() => firewall.close());
    const status = { addresses: [{ type: "InternalIP", address: "10.40.0.2" }] };
    await client.create(NODES, { metadata: { name: "node" }, status });
    const annotations = { [FIREWALL_ALLOW]: "10.40.0.3, fd40::/64, } nonsense" };
    await client.create(NODES, { metadata: { name: "own", annotations } });
    await expectAnswers(stranger, [...OPEN, ...CLOSED]);
    await client.delete(NODES, { name: "own" });
    await expectAnswers(stranger, OPEN);

    await own.runOrThrow("nft flush ruleset");
    await expectAnswers(stranger, [], api);

    await firewall.close();
    await client.delete(NODES, { name: "node" });
    firewall = await start();
    expect(await own.runOrThrow("nft list ruleset")).toContain("10.40.0.2"); // From the disk.
    await expectAnswers(node, [], api);
  },
  120_000,
);

/** Nothing listens, so a refusal shows that the packet has passed. */
async function listAnswering(from: Machine, targets: readonly string[]): Promise<string[]> {
  const probes = targets.map(
    (target) =>
      `(timeout 0.5 bash -c 'exec <>/dev/${target} && echo >&0 && read' 2>&1 | grep -q refused && echo ${target}) &`,
  );
  const answered = (await from.runOrThrow(`${probes.join(" ")} wait`)).split("\n");
  return targets.filter((target) => answered.includes(target));
}
