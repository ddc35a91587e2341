/**
 * The main use case end to end: the cluster of `npm start` with one process per component, used
 * with the real etcdctl and kubectl, while components are killed.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { connect } from "node:net";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster, listProcesses } from "../support/local-cluster.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const WEB = fileURLToPath(new URL("../support/web.yaml", import.meta.url));
const hasTools = findTool("kubectl") !== undefined && findTool("etcdctl") !== undefined;

/**
 * Timeout for a killed component to come back. That takes a second, or twenty on a busy machine.
 */
const BUSY_MS = 120_000;

describe.skipIf(!hasTools)("sagong start", () => {
  const cluster = new LocalCluster(2_000);

  beforeAll(() => cluster.start());
  afterAll(() => cluster.stop());

  it("serves etcdctl on each member", async () => {
    for (const [i, endpoint] of cluster.endpoints.entries()) {
      const env = { ETCDCTL_ENDPOINTS: endpoint };
      expect((await cluster.etcdctl(["put", `from-${i}`, "value"], { env })).stdout).toBe("OK\n");
    }
    for (const endpoint of cluster.endpoints) {
      const env = { ETCDCTL_ENDPOINTS: endpoint };
      const { stdout } = await cluster.etcdctl(["get", "--prefix", "from-", "--keys-only"], {
        env,
      });
      expect(stdout.split("\n").filter(Boolean)).toEqual(["from-0", "from-1", "from-2"]);
    }
  });

  it("serves etcdctl txn, lease and watch", async () => {
    const watch = spawn(findTool("etcdctl") ?? "", ["watch", "watched"], {
      env: { ...process.env, ETCDCTL_API: "3", ETCDCTL_ENDPOINTS: cluster.endpoints[1] ?? "" },
      stdio: ["ignore", "pipe", "ignore"],
    });
    let seen = "";
    watch.stdout.on("data", (chunk: Buffer) => {
      seen += chunk.toString("utf8");
    });
    const grant = await cluster.etcdctl(["lease", "grant", "60"]);
    const lease = /lease (\w+) granted/.exec(grant.stdout)?.[1] ?? "";
    await retryUntil("the watch sees a put", 20_000, async () => {
      await cluster.etcdctl(["put", `--lease=${lease}`, "watched", "leased"]);
      expect(seen).toContain("PUT\nwatched\nleased\n");
    });
    const txn = 'value("watched") = "leased"\n\nput won yes\n\nput won no\n\n';
    expect((await cluster.etcdctl(["txn"], { input: txn })).stdout).toContain("SUCCESS");
    await cluster.etcdctl(["lease", "revoke", lease]);
    await retryUntil("the watch sees the lease's end", 20_000, async () => {
      expect(seen).toContain("DELETE\nwatched\n");
    });
    const exited = once(watch, "exit");
    watch.kill("SIGKILL");
    await exited;
    expect((await cluster.etcdctl(["get", "won", "--print-value-only"])).stdout).toBe("yes\n");
  });

  it("runs a Deployment of three replicas and lists them behind the Service", async () => {
    const applied = await cluster.kubectl(["apply", "-f", WEB]);
    expect(applied.stdout).toBe("deployment.apps/web created\nservice/web created\n");
    await waitForRollout();
    const ips = await podIps();
    expect(ips).toHaveLength(3);
    for (const ip of ips) {
      expect(await (await fetch(`http://${ip}:8080/`)).text()).toMatch(/^hello from web-/);
    }
    await retryUntil("the EndpointSlice lists the three", 10_000, async () => {
      const slices = await kubectlJson([
        "get",
        "endpointslices",
        "-l",
        "kubernetes.io/service-name=web",
      ]);
      const addresses = slices.items
        .flatMap(({ endpoints }) => endpoints ?? [])
        .filter(({ conditions }) => conditions?.ready === true)
        .flatMap((endpoint) => endpoint.addresses);
      expect(addresses.toSorted(byText)).toEqual(ips.toSorted(byText));
    });
    const address = ["get", "service", "web", "-o", "jsonpath={.spec.clusterIP}"];
    const { stdout: clusterIp } = await cluster.kubectl(address);
    await retryUntil("DNS knows the service", 30_000, async () =>
      expect(await cluster.resolveService("web.default")).toEqual([clusterIp]),
    );
    const again = await cluster.kubectl(["apply", "-f", WEB]);
    expect(again.stdout).toBe("deployment.apps/web unchanged\nservice/web unchanged\n");
  });

  it("serves describe, logs -f and get -w", async () => {
    const pod = await firstPod();
    const described = await cluster.kubectl(["describe", "pod", pod]);
    expect(described.stdout).toContain("Successfully assigned default/");
    expect(described.stdout).toMatch(/Image: +node:20/);
    const [ip = ""] = await podIps([pod]);
    const logs = spawnKubectl(["logs", "-f", pod]);
    const watch = spawnKubectl(["get", "pods", "-w"]);
    await retryUntil("the log follows", 20_000, async () => {
      await (await fetch(`http://${ip}:8080/followed`)).text();
      expect(logs.text()).toContain("GET /followed");
    });
    await retryUntil("the watch lists the pod", 20_000, async () => {
      expect(watch.text()).toContain(pod);
    });
    await Promise.all([logs.stop(), watch.stop()]);
  });

  it("scales, rolls out a change, and rolls it back", async () => {
    expect((await cluster.kubectl(["scale", "deploy/web", "--replicas=5"])).stdout).toBe(
      "deployment.apps/web scaled\n",
    );
    await waitForRollout();
    expect(await podIps()).toHaveLength(5);
    await cluster.kubectl(["scale", "deploy/web", "--replicas=3"]);
    await cluster.kubectl(["set", "env", "deploy/web", "GREETING=bonjour"]);
    await waitForRollout();
    await waitForGreeting("bonjour");
    expect((await cluster.kubectl(["rollout", "undo", "deploy/web"])).stdout).toBe(
      "deployment.apps/web rolled back\n",
    );
    await waitForRollout();
    await waitForGreeting("hello");
  });

  it("reports a stopped member as an incident, until it answers again", async () => {
    const incident = /member store-\d does not answer: 2 of 3 members work/;
    const pid = cluster.memberPid(((await leaderIndex()) + 1) % 3);
    process.kill(pid, "SIGSTOP");
    try {
      for (const command of ["status", "why"]) {
        await retryUntil(`${command} names the member`, BUSY_MS, async () => {
          const report = await cluster.sagong([command, "--exit-code"]);
          expect(report).toMatchObject({ code: 3, stdout: expect.stringMatching(incident) });
        });
      }
    } finally {
      process.kill(pid, "SIGCONT");
    }
    await retryUntil("the incident ends", BUSY_MS, async () => {
      const report = await cluster.sagong(["status"]);
      expect(report).toMatchObject({ code: 0, stdout: expect.not.stringContaining("etcd-0") });
    });
  });

  it("keeps accepting writes when the leader is killed, and the member catches up", async () => {
    const leader = await leaderIndex();
    process.kill(cluster.memberPid(leader), "SIGKILL");
    const killedMs = performance.now();
    // The goal is 3 s. The time is printed and not asserted, because a busy machine is no failure.
    await retryUntil("a put is acknowledged", 20_000, async () => {
      const put = await cluster.etcdctl(["--command-timeout=2s", "put", "after-kill", "yes"]);
      expect(put.stdout).toBe("OK\n");
    });
    console.log(`leader killed → next put ${(performance.now() - killedMs).toFixed(0)} ms`);
    await cluster.kubectl(["scale", "deploy/web", "--replicas=4"]);
    await waitForRollout();
    await retryUntil("the members agree", 20_000, async () => {
      const { stdout, code } = await cluster.etcdctl(["endpoint", "hashkv"]);
      expect(code).toBe(0);
      const hashes = stdout
        .trim()
        .split("\n")
        .map((line) => line.split(", ")[1]);
      expect(hashes).toHaveLength(3);
      expect(new Set(hashes).size).toBe(1);
    });
  });

  it.each(["apiserver", "scheduler", "controller-manager", "node"])(
    "recovers when the %s is killed, without duplicating or losing a process",
    async (part) => {
      const before = await kubectlJson(["get", "pods"]);
      process.kill(cluster.pidOf(part), "SIGKILL");
      const replicas = before.items.length === 4 ? 3 : 4;
      await retryUntil("the scale is taken", BUSY_MS, async () => {
        const scaled = await cluster.kubectl(["scale", "deploy/web", `--replicas=${replicas}`]);
        expect(scaled.code).toBe(0);
      });
      await waitForRollout();
      await retryUntil("as many servers run as pods", BUSY_MS, async () => {
        const pods = await kubectlJson(["get", "pods"]);
        const live = pods.items.filter(({ metadata }) => !metadata.deletionTimestamp);
        expect(live).toHaveLength(replicas);
        const names = serverProcesses();
        expect(names.toSorted(byText)).toEqual(
          live.map(({ metadata }) => metadata.name).toSorted(byText),
        );
      });
      await retryUntil("the part runs again", BUSY_MS, async () => cluster.pidOf(part));
    },
  );

  it("stops the servers' processes when their Deployment is deleted", async () => {
    await cluster.kubectl(["delete", "-f", WEB]);
    await retryUntil("no server is left", BUSY_MS, async () => {
      expect((await kubectlJson(["get", "pods"])).items).toEqual([]);
      expect(serverProcesses()).toEqual([]);
    });
  });

  it("stops in order on Ctrl-C, leaves no process, and keeps all data", async () => {
    await cluster.kubectl(["create", "configmap", "kept", "--from-literal=a=b"]);
    await cluster.kubectl(["apply", "-f", WEB]);
    await waitForRollout();
    expect(await cluster.interrupt()).toBe(0);
    expect(cluster.leftovers()).toEqual([]);
    await cluster.start();
    expect((await kubectlJson(["get", "configmap", "kept"])).data).toEqual({ a: "b" });
    await waitForRollout();
    await waitForGreeting("hello");
  });

  it("leaves no process when it is killed, and starts again on the same folder", async () => {
    process.kill(cluster.pid, "SIGKILL");
    await retryUntil("every part has ended", 40_000, async () => {
      expect(cluster.leftovers()).toEqual([]);
    });
    await cluster.start();
    expect((await kubectlJson(["get", "configmap", "kept"])).data).toEqual({ a: "b" });
  });

  it("reports ready after a crash only when the node's new agent is listening", async () => {
    // The node's status stays Ready, as after a power loss.
    for (const pid of [cluster.pidOf("node"), cluster.pid]) process.kill(pid, "SIGKILL");
    await retryUntil("every component has ended", 40_000, async () => {
      expect(cluster.leftovers().filter((line) => line.includes("sagong.mjs"))).toEqual([]);
    });
    await cluster.start();
    const agent = connect({ host: "127.0.0.1", port: 12_250 });
    await expect(once(agent, "connect")).resolves.toEqual([]);
    agent.destroy();
  });

  it("refuses to start twice in one folder or on a port in use, and gives a hint", async () => {
    const same = await cluster.sagong(["start", `--data-dir=${cluster.dataDir}`]);
    expect(same.code).toBe(1);
    expect(same.stderr).toContain("stop that process first, or choose another --data-dir");
    const other = new LocalCluster(2_000);
    await expect(other.start()).rejects.toThrow(/move all ports with --port-offset/);
    await other.stop();
  });

  interface Item {
    readonly metadata: { readonly name: string; readonly deletionTimestamp?: string };
    readonly status?: { readonly podIP?: string };
    readonly endpoints?: readonly {
      readonly addresses: readonly string[];
      readonly conditions?: { readonly ready?: boolean };
    }[];
  }

  interface Answer {
    readonly items: readonly Item[];
    readonly data?: Readonly<Record<string, string>>;
  }

  async function kubectlJson(args: readonly string[]): Promise<Answer> {
    const { stdout, stderr, code } = await cluster.kubectl([...args, "-o", "json"]);
    if (code !== 0) throw new Error(stderr);
    return JSON.parse(stdout) as Answer; // Printed by kubectl.
  }

  async function waitForRollout(): Promise<void> {
    await retryUntil("the rollout ends", 60_000, async () => {
      const { code, stderr } = await cluster.kubectl(["rollout", "status", "deploy/web"]);
      expect(stderr).toBe("");
      expect(code).toBe(0);
    });
  }

  async function podIps(names?: readonly string[]): Promise<string[]> {
    const { items } = await kubectlJson(["get", "pods", "-l", "app=web"]);
    return items
      .filter(({ metadata }) => !metadata.deletionTimestamp)
      .filter(({ metadata }) => names === undefined || names.includes(metadata.name))
      .map(({ status }) => status?.podIP ?? "");
  }

  async function firstPod(): Promise<string> {
    return (await kubectlJson(["get", "pods", "-l", "app=web"])).items[0]?.metadata.name ?? "";
  }

  async function waitForGreeting(greeting: string): Promise<void> {
    await retryUntil(`all pods say ${greeting}`, 30_000, async () => {
      for (const ip of await podIps()) {
        expect(await (await fetch(`http://${ip}:8080/`)).text()).toContain(`${greeting} from`);
      }
    });
  }

  async function leaderIndex(): Promise<number> {
    const { stdout } = await cluster.etcdctl(["endpoint", "status", "-w", "simple"]);
    const lines = stdout.trim().split("\n");
    return lines.findIndex((line) => line.split(", ")[4] === "true");
  }

  /** HOSTNAME of each web server process of this cluster, which is the name of its pod. */
  function serverProcesses(): string[] {
    return listProcesses()
      .filter(({ command }) => command.startsWith("node\0-e\0") && command.includes("GREETING"))
      .filter(({ environment }) => environment.includes(cluster.dataDir))
      .map(({ environment }) => /(?:^|\0)HOSTNAME=([^\0]*)/.exec(environment)?.[1] ?? "");
  }

  function spawnKubectl(args: readonly string[]): { text(): string; stop(): Promise<void> } {
    const child = spawn(findTool("kubectl") ?? "", args, {
      env: { ...process.env, KUBECONFIG: cluster.kubeconfig },
      stdio: ["ignore", "pipe", "ignore"],
    });
    let text = "";
    child.stdout.on("data", (chunk: Buffer) => {
      text += chunk.toString("utf8");
    });
    return {
      text: () => text,
      stop: async () => {
        const exited = once(child, "exit");
        child.kill("SIGKILL");
        await exited;
      },
    };
  }
});

function byText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
