/** Pods with their own networks on a laptop, which is a network namespace with a strict firewall and a changing address. */
import { canCreateNetworkNamespaces, NetworkNamespace } from "@sagong/base/testing";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../support/local-cluster.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";
import { SAGONG } from "../support/sagong-program.ts";

const WAIT_MS = 90_000;
const SERVER =
  'require("http").createServer((_, out) => out.end("hello")).listen(80); console.log("up")';
const kubectlPath = findTool("kubectl");

describe.skipIf(!canCreateNetworkNamespaces() || kubectlPath === undefined)("a laptop", () => {
  let laptop: NetworkNamespace;
  let cluster: LocalCluster;
  let firewall: string;
  const type = (script: string): Promise<string> => laptop.run("sh", "-ec", script);
  const kubectl = (...words: readonly string[]): Promise<string> =>
    laptop.run(kubectlPath ?? "", `--kubeconfig=${cluster.kubeconfig}`, ...words);
  const askService = (): Promise<string> =>
    retryUntil("a pod reaches a service by its name", WAIT_MS, () =>
      kubectl("exec", "client", "--", "curl", "-sS", "-m2", "--noproxy", "*", "http://web"),
    );

  beforeAll(async () => {
    laptop = await NetworkNamespace.open();
    firewall = await type(`
      ip link add wifi up type veth peer name router
      ip link set router up
      ip address add 198.51.100.7/24 dev wifi
      ip route add default via 198.51.100.1
      iptables -A INPUT -i lo -j ACCEPT
      iptables -P INPUT DROP
      iptables -P FORWARD DROP
      iptables -S`);
    const [program, ...words] = [...laptop.entrance, process.execPath, SAGONG];
    cluster = new LocalCluster(
      0,
      ["--single", "--members=1", "--network=pods", "--container-runtime=process"],
      { command: [program, ...words], cwd: process.cwd(), env: {}, isGroup: false },
    );
    await cluster.start();
    const run = ["run", "--image=host", "--command"];
    await kubectl(...run, "web", "--port=80", "--expose", "--", "node", "-e", SERVER);
    await kubectl(...run, "client", "--", "sleep", "1000");
  });

  afterAll(async () => {
    await cluster.stop();
    await laptop.close();
  });

  it("lets pods reach DNS and each other, although its firewall drops packets", async () => {
    expect(await askService()).toBe("hello");
  });

  it("recovers DNS, exec and logs after its address has changed", async () => {
    await type(`
      ip address flush dev wifi
      ip address add 203.0.113.9/24 dev wifi
      ip route add default via 203.0.113.1`);
    await expect.poll(() => cluster.said, { timeout: WAIT_MS }).toContain("203.0.113.9:10053");
    expect(cluster.said).toContain("This machine no longer has the address 198.51.100.7");
    expect(await askService()).toBe("hello");
    expect(await kubectl("logs", "web")).toBe("up\n");
  });

  it("gets its original firewall back when the cluster stops", async () => {
    await cluster.stop();
    expect(await type("iptables -S")).toBe(firewall);
  });
});
