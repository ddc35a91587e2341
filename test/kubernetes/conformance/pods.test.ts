import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { findTool } from "../../support/tools.ts";
import { retryUntil } from "../../support/until.ts";
import { WAIT_MS } from "./api.ts";
import { podSpec } from "./pod-spec.ts";
import { testCluster } from "./test-cluster.ts";

const isRoot = process.platform === "linux" && process.getuid?.() === 0;

/**
 * Answers gRPC health checks. The service `good` is healthy, all others are not. Prints a line for
 * each check.
 */
const HEALTH_SERVER = `
require("http2").createServer().on("stream", (stream) => {
  stream.once("data", (question) => {
    const isGood = question.toString().includes("good");
    console.log("asked");
    stream.respond({ "content-type": "application/grpc" }, { waitForTrailers: true });
    stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" }));
    stream.end(Buffer.from([0, 0, 0, 0, 2, 8, isGood ? 1 : 2]));
  });
}).listen(8090, process.env.POD_IP);
`;

describe.concurrent("pods", () => {
  const cluster = testCluster({ services: true });

  /** Creates a pod, and returns its path. */
  async function createPod(spec: object, metadata: object = {}): Promise<string> {
    const { path } = await cluster.api.namespace();
    await cluster.api.create(`${path}/pods`, { metadata: { name: "one", ...metadata }, spec });
    return `${path}/pods/one`;
  }

  const inPhase = (path: string, phase: string): Promise<Pod> =>
    cluster.api.waitUntil<Pod>(path, ({ status }) => status?.phase === phase);

  async function logOf(path: string, query = ""): Promise<string> {
    const { code, text } = await cluster.api.ask(`${path}/log${query}`);
    expect(code).toBe(200);
    return text;
  }

  /** Standard output of a command that runs to its end in a pod. */
  async function outputOf(command: readonly string[], container = {}, more = {}): Promise<string> {
    const containers = [{ name: "main", image: "none", command, ...container }];
    const path = await createPod(podSpec([], { containers, restartPolicy: "Never", ...more }));
    await inPhase(path, "Succeeded");
    return logOf(path);
  }

  // Kubernetes: Pods Extended (pod generation) Pod Generation pod generation should start at 1 and increment per update [MinimumKubeletVersion:1.34]
  it("a pod's generation counts the changes of its spec", async () => {
    const { api } = cluster;
    const path = await createPod(podSpec());
    const image = { containers: [{ name: "main", image: "other" }] };
    const toleration = { key: "a", operator: "Exists", effect: "NoSchedule" };
    const generations: unknown[] = [(await api.get(path)).metadata.generation];
    for (const change of [
      {},
      { spec: { tolerations: [toleration] } },
      { spec: { activeDeadlineSeconds: 5_000 } },
      { spec: image },
      { metadata: { annotations: { a: "b" } } },
      { metadata: { generation: 1 } },
    ]) {
      const { metadata } = await api.patch(path, change, "strategic-merge-patch");
      generations.push(metadata.generation);
    }
    expect(generations).toEqual([1, 1, 2, 3, 4, 4, 4]);
  });

  // Kubernetes: Pods Extended (pod generation) Pod Generation custom-set generation on new pods and graceful delete
  it("a new pod always has generation 1, and its deletion increments it", async () => {
    const command = ["sh", "-c", "trap '' TERM; echo ready; while :; do sleep 0.1; done"];
    const path = await createPod(podSpec(command), { generation: 100 });
    expect((await cluster.api.get(path)).metadata.generation).toBe(1);
    await inPhase(path, "Running");
    await retryUntil("the container ignores SIGTERM", WAIT_MS, async () => {
      expect(await logOf(path)).toBe("ready\n");
    });
    await cluster.api.remove(path, { gracePeriodSeconds: 60 });
    expect((await cluster.api.get(path)).metadata.generation).toBe(2);
    await cluster.api.remove(path, { gracePeriodSeconds: 0 });
  });

  // Kubernetes: Pods Extended (pod generation) Pod Generation issue 500 podspec updates and verify generation and observedGeneration eventually converge [MinimumKubeletVersion:1.34]
  it("the node observes the last of many spec changes", async () => {
    const path = await createPod(podSpec());
    await inPhase(path, "Running");
    for (let i = 0; i < 500; i++) {
      await cluster.api.patch(path, { spec: { activeDeadlineSeconds: 10_000 - i } });
    }
    const { metadata } = await cluster.api.waitUntil<Pod>(path, ({ status }) => {
      expect(status?.observedGeneration).toBe(501);
    });
    expect(metadata.generation).toBe(501);
  });

  // Kubernetes: Pods should patch a pod status
  it("a pod's status can be patched", async () => {
    const path = await createPod(podSpec(undefined, { nodeSelector: { runs: "nowhere" } }));
    const status = { message: "by a test", reason: "Test" };
    await cluster.api.patch(`${path}/status`, { status }, "strategic-merge-patch");
    expect(await cluster.api.get(path)).toMatchObject({ status });
  });

  const ephemeral = (name: string): object => ({
    name,
    image: "none",
    command: ["sh", "-c", `echo I am ${name}; exec sleep infinity`],
  });
  const isRunning = ({ status }: Pod, name: string): boolean =>
    status?.ephemeralContainerStatuses?.some((one) => one.name === name && one.state?.running) ??
    false;

  // Kubernetes: Ephemeral Containers  will start an ephemeral container in an existing pod
  it("an ephemeral container can be added to a running pod", async () => {
    const path = await createPod(podSpec());
    await inPhase(path, "Running");
    const spec = { ephemeralContainers: [ephemeral("guest")] };
    await cluster.api.patch(`${path}/ephemeralcontainers`, { spec }, "strategic-merge-patch");
    await cluster.api.waitUntil<Pod>(path, (pod) => isRunning(pod, "guest"));
    await retryUntil("the container has written its line", WAIT_MS, async () => {
      expect(await logOf(path, "?container=guest")).toBe("I am guest\n");
    });
  });

  // Kubernetes: Ephemeral Containers  should update the ephemeral containers in an existing pod
  it("a pod's list of ephemeral containers can be extended by an update", async () => {
    const path = await createPod(podSpec());
    await inPhase(path, "Running");
    const spec = { ephemeralContainers: [ephemeral("first")] };
    await cluster.api.patch(`${path}/ephemeralcontainers`, { spec }, "strategic-merge-patch");
    await retryUntil("the pod is replaced", WAIT_MS, async () => {
      const pod = await cluster.api.get<Pod>(path);
      const ephemeralContainers = [...(pod.spec?.ephemeralContainers ?? []), ephemeral("second")];
      await cluster.api.replace(`${path}/ephemeralcontainers`, {
        ...pod,
        spec: { ...pod.spec, ephemeralContainers },
      });
    });
    await cluster.api.waitUntil<Pod>(
      path,
      (pod) => isRunning(pod, "first") && isRunning(pod, "second"),
    );
  });

  const specWithProbe = (service: string): object => ({
    containers: [
      {
        name: "main",
        image: "none",
        command: ["node", "-e", HEALTH_SERVER],
        startupProbe: { tcpSocket: { port: 8090 }, periodSeconds: 1, failureThreshold: 60 },
        // Only the answer may decide. With the default timeout, a pause of a second fails the probe.
        livenessProbe: {
          grpc: { port: 8090, service },
          periodSeconds: 1,
          timeoutSeconds: 3_600,
          failureThreshold: 1,
        },
      },
    ],
  });

  // Kubernetes: Probing container should *not* be restarted with a GRPC liveness probe
  it("a container that passes its gRPC probe is not restarted", async () => {
    const path = await createPod(podSpec([], specWithProbe("good")));
    await retryUntil("it is asked three times", WAIT_MS, async () => {
      expect(await logOf(path)).toMatch(/(?:asked\n){3}/);
    });
    const { status } = await cluster.api.get<Pod>(path);
    expect(status?.containerStatuses).toMatchObject([{ restartCount: 0 }]);
  });

  // Kubernetes: Probing container should be restarted with a GRPC liveness probe
  it("a container that fails its gRPC probe is restarted", async () => {
    const path = await createPod(podSpec([], specWithProbe("bad")));
    await cluster.api.waitUntil<Pod>(path, ({ status }) => {
      expect(status?.containerStatuses?.[0]?.restartCount).toBeGreaterThan(0);
    });
  });

  // Kubernetes: Downward API should provide hostIPs as an env var
  it("a pod knows the addresses of its node", async () => {
    const env = [{ name: "IPS", valueFrom: { fieldRef: { fieldPath: "status.hostIPs" } } }];
    const [node] = await cluster.api.items<Node>("/api/v1/nodes");
    const address = node?.status?.addresses?.find(({ type }) => type === "InternalIP")?.address;
    expect(await outputOf(["sh", "-c", "echo $IPS"], { env })).toBe(`${address}\n`);
  });

  /** Reads variables whose names are not valid in a shell. */
  async function expectEnvPrefixes(kind: "configMap" | "secret"): Promise<void> {
    const { api } = cluster;
    const { path } = await api.namespace();
    const collection = `${path}/${kind}s`.toLowerCase();
    const data = { "key-1": Buffer.from("value").toString("base64") };
    await api.create(collection, { metadata: { name: "source" }, data });
    const prefixes = ["", "p-", "1.", "$_", "p "];
    const containers = [
      {
        name: "main",
        image: "none",
        command: ["node", "-p", "JSON.stringify(process.env)"],
        envFrom: prefixes.map((prefix) => ({ prefix, [`${kind}Ref`]: { name: "source" } })),
      },
    ];
    const spec = podSpec([], { containers, restartPolicy: "Never" });
    await api.create(`${path}/pods`, { metadata: { name: "one" }, spec });
    await inPhase(`${path}/pods/one`, "Succeeded");
    const value = kind === "secret" ? "value" : data["key-1"];
    expect(JSON.parse(await logOf(`${path}/pods/one`))).toMatchObject(
      Object.fromEntries(prefixes.map((prefix) => [`${prefix}key-1`, value])),
    );
  }

  // Kubernetes: ConfigMap should be consumable as environment variable names with various prefixes
  it("variables from a config map can have any prefix", () => expectEnvPrefixes("configMap"));

  // Kubernetes: Secrets should be consumable as environment variable names variable names with various prefixes
  it("variables from a secret can have any prefix", () => expectEnvPrefixes("secret"));

  // Kubernetes: Kubelet when scheduling an agnhost Pod with hostAliases should write entries to /etc/hosts
  it.skipIf(!isRoot)("a pod's host aliases appear in its hosts file", async () => {
    const hostAliases = [{ ip: "192.0.2.9", hostnames: ["old-db", "older-db"] }];
    const hosts = await outputOf(["cat", "/etc/hosts"], {}, { hostAliases });
    expect(hosts).toMatch(/^192\.0\.2\.9\s+old-db\s+older-db$/m);
  });

  const whoAmI = ["sh", "-c", "echo $(id -u) $(id -g)"];

  // Kubernetes: Security Context should support pod.Spec.SecurityContext.RunAsUser And pod.Spec.SecurityContext.RunAsGroup [LinuxOnly]
  it.skipIf(!isRoot)("containers run as the pod's user and group", async () => {
    const securityContext = { runAsUser: 1001, runAsGroup: 2002 };
    expect(await outputOf(whoAmI, {}, { securityContext })).toBe("1001 2002\n");
  });

  // Kubernetes: Security Context should support container.SecurityContext.RunAsUser And container.SecurityContext.RunAsGroup [LinuxOnly]
  it.skipIf(!isRoot)("a container's user and group override the pod's", async () => {
    const own = { securityContext: { runAsUser: 1003, runAsGroup: 2004 } };
    const securityContext = { runAsUser: 1001, runAsGroup: 2002 };
    expect(await outputOf(whoAmI, own, { securityContext })).toBe("1003 2004\n");
  });

  // Kubernetes: Sysctls [LinuxOnly]  should reject invalid sysctls
  it("invalid sysctls are rejected, and the error names each invalid sysctl", async () => {
    const names = ["foo-", "kernel.shmmax", "safe-and-unsafe", "bar.."];
    const sysctls = names.map((name) => ({ name, value: "1" }));
    const refusal = await createPod(podSpec(undefined, { securityContext: { sysctls } })).then(
      () => "",
      String,
    );
    const refused = names.filter((name) => refusal.includes(`Invalid value: "${name}"`));
    expect(refused).toEqual(["foo-", "bar.."]);
  });

  // Kubernetes: Kubectl logs logs should be able to retrieve and filter logs
  it.skipIf(!findTool("kubectl"))("kubectl shows a part of a log", async () => {
    const path = await createPod(podSpec(["sh", "-c", "seq 100; exec sleep infinity"]));
    const [, , , , namespace = ""] = path.split("/");
    const log = (...words: readonly string[]): Promise<string> =>
      cluster.kubectl("logs", "one", "main", `--namespace=${namespace}`, ...words);
    const all = Array.from({ length: 100 }, (_, i) => `${i + 1}\n`).join("");
    await retryUntil("all is written", WAIT_MS, async () => {
      expect(await log()).toBe(all);
    });
    expect(await log("--tail=1")).toBe("100\n");
    expect(await log("--limit-bytes=1")).toBe("1");
    const [time = "", text] = (await log("--tail=1", "--timestamps")).split(" ");
    expect(Date.parse(time)).toBeGreaterThan(0);
    expect(text).toBe("100\n");
    await retryUntil("all is older than a second", WAIT_MS, async () => {
      expect(await log("--since=1s")).toBe("");
    });
    expect(await log("--since=24h")).toBe(all);
  });
});
