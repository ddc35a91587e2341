import { EVENTS, PODS, SERVICES } from "@sagong/api";
import type { Container } from "@sagong/api/gen/core-v1";
import {
  type AgentCluster,
  conditionOf,
  eventually,
  FOREVER,
  openAgentCluster,
  PROCESS_TEST_TIMEOUT_MS,
  shellContainer,
  statusOf,
} from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

let cluster: AgentCluster;
beforeAll(async () => {
  cluster = await openAgentCluster({ podCidr: "127.107.0.0/16" });
});
afterAll(() => cluster.close());

/** Runs a container to its end, successful or not, and returns its log. */
async function runForOutput(
  name: string,
  container: Container,
  spec: object = {},
): Promise<string> {
  await cluster.run(name, [container], { restartPolicy: "Never", ...spec });
  await cluster.until(name, (pod) => expect(pod.status?.phase).toMatch(/Succeeded|Failed/));
  return (await cluster.log(name, container.name)).trimEnd();
}

describe("the node agent, as a kubelet", () => {
  it("a pod with nodeName fails if it does not fit, and its status names the missing resource", async () => {
    const resources = { requests: { cpu: "100000" } };
    await cluster.run("huge", [shellContainer("main", FOREVER, { resources })]);
    const pod = await cluster.until("huge", (now) => expect(now.status?.phase).toBe("Failed"));
    expect(pod.status?.reason).toBe("OutOfcpu");
    expect(pod.status?.message).toMatch(
      /^Pod was rejected: Node didn't have enough resource: cpu, requested: 100000000, used: \d+, capacity: \d+$/,
    );
    // Otherwise kubectl would not show the reason.
    expect(pod.status?.containerStatuses).toBeUndefined();
    const events = await eventually(async () => {
      const found = await cluster.events("huge");
      expect(found).not.toEqual([]);
      return found;
    });
    expect(events).toEqual([expect.stringMatching(/^OutOfcpu: Node didn't have enough resource/)]);
    await cluster.remove("huge");
    await cluster.waitUntilGone("huge");
  });

  it("a container restarts when its image changes, regardless of its restart policy", async () => {
    const main = shellContainer("main", FOREVER, { image: "x:1" });
    await cluster.run("changed", [main], { restartPolicy: "Never" });
    await cluster.until("changed", (pod) => expect(conditionOf(pod, "Ready")).toBe("True"));
    const key = { namespace: "default", name: "changed" };
    const change = [{ op: "replace", path: "/spec/containers/0/image", value: "x:2" }];
    await cluster.client.patch(PODS, key, change, { type: "json" });
    const pod = await cluster.until("changed", (now) => {
      expect(statusOf(now, "main")).toMatchObject({ restartCount: 1, ready: true, image: "x:2" });
    });
    expect(pod.status?.phase).toBe("Running");
    expect(await cluster.events("changed")).toContain(
      "Killing: Container main definition changed, will be restarted",
    );
  });

  it("a container has environment variables for the services in its namespace", async () => {
    const key = { namespace: "default", name: "foo-svc" };
    const ports = [{ name: "web", port: 80 }];
    await cluster.client.create(SERVICES, { metadata: key, spec: { ports } });
    const script = "env | grep -E '^FOO_SVC_(SERVICE|PORT=)' | sed 's/10[0-9.]*/IP/' | sort";
    // The node sees a new service only after a short delay, so retry with new pods until it does.
    let tries = 0;
    const text = await eventually(async () => {
      const found = await runForOutput(`linked-${tries++}`, shellContainer("main", script));
      expect(found).not.toBe("");
      return found;
    });
    expect(text.split("\n")).toEqual([
      "FOO_SVC_PORT=tcp://IP:80",
      "FOO_SVC_SERVICE_HOST=IP",
      "FOO_SVC_SERVICE_PORT=80",
      "FOO_SVC_SERVICE_PORT_WEB=80",
    ]);
    const enableServiceLinks = false;
    const without = shellContainer("main", "env | grep -c ^FOO_SVC_");
    expect(await runForOutput("unlinked", without, { enableServiceLinks })).toBe("0");
  });

  it("a container's restart policy and rules override the pod's restart policy", async () => {
    const rule = { action: "Restart", exitCodes: { operator: "In", values: [42] } };
    await cluster.run(
      "own-policy",
      [
        shellContainer("stubborn", "exit 1", { restartPolicy: "OnFailure" }),
        shellContainer("ruled", "exit 42", { restartPolicy: "Never", restartPolicyRules: [rule] }),
        shellContainer("once", "exit 1"),
      ],
      { restartPolicy: "Never" },
    );
    const pod = await cluster.until("own-policy", (now) => {
      expect(statusOf(now, "stubborn").restartCount).toBe(1);
      expect(statusOf(now, "ruled").restartCount).toBe(1);
    });
    expect(statusOf(pod, "once").restartCount).toBe(0);
    expect(pod.status?.phase).toBe("Running");
  });

  it("a termination message comes from the message file or the end of the log", async () => {
    const toFile = 'echo "no database" > $SAGONG_ROOT/dev/termination-log; exit 3';
    await runForOutput("told", shellContainer("main", toFile));
    const told = await cluster.get("told");
    expect(statusOf(told, "main").state?.terminated?.message).toBe("no database\n");
    const policy = { terminationMessagePolicy: "FallbackToLogsOnError" };
    await runForOutput("boom", shellContainer("main", "echo boom; exit 3", policy));
    const boom = await cluster.get("boom");
    expect(statusOf(boom, "main").state?.terminated?.message).toBe("boom\n");
  });

  it("a pod with hostNetwork has the node's address, and spec.hostname is in HOSTNAME", async () => {
    const spec = { restartPolicy: "Never", hostNetwork: true };
    expect(await runForOutput("on-host", shellContainer("main", "echo $POD_IP"), spec)).toBe(
      "127.0.0.1",
    );
    expect((await cluster.get("on-host")).status?.podIP).toBe("127.0.0.1");
    expect(
      await runForOutput("named", shellContainer("main", "echo $HOSTNAME"), { hostname: "db-0" }),
    ).toBe("db-0");
  });

  it("a failed pod is unready with the reason PodFailed, not PodCompleted", async () => {
    await runForOutput("failed", shellContainer("main", "exit 1"));
    const { status } = await cluster.get("failed");
    for (const type of ["Ready", "ContainersReady"]) {
      const condition = status?.conditions?.find((one) => one.type === type);
      expect(condition).toMatchObject({ status: "False", reason: "PodFailed" });
    }
  });

  it("the status reports resources, mounts, user and observedGeneration", async () => {
    const resources = { requests: { cpu: "1m" }, limits: { cpu: "1", memory: "1Gi" } };
    const volumeMounts = [{ name: "data", mountPath: "/data", readOnly: true }];
    const main = shellContainer("main", FOREVER, { resources, volumeMounts });
    await cluster.run("whole", [main], { volumes: [{ name: "data", emptyDir: {} }] });
    const pod = await cluster.until("whole", (now) => {
      expect(conditionOf(now, "Ready")).toBe("True");
    });
    expect(statusOf(pod, "main")).toMatchObject({
      resources,
      allocatedResources: { cpu: "1m" },
      volumeMounts: [
        { ...volumeMounts[0], recursiveReadOnly: "Disabled" },
        { mountPath: "/var/run/secrets/kubernetes.io/serviceaccount" },
      ],
      user: { linux: { uid: process.getuid?.(), gid: process.getgid?.() } },
    });
    const generations = pod.status?.conditions?.map((one) => one.observedGeneration);
    expect(new Set(generations)).toEqual(new Set([pod.metadata.generation]));
  });

  it("container events name the container, with the current kubelet's messages", async () => {
    const inits = [shellContainer("init", "true", { image: "none" })];
    await runForOutput("eventful", shellContainer("main", "true"), { initContainers: inits });
    const { items } = await cluster.client.list(EVENTS, { namespace: "default" });
    const told = items
      .filter(({ involvedObject }) => involvedObject.name === "eventful")
      .map(({ involvedObject, message }) => [involvedObject.fieldPath, message]);
    for (const path of ["spec.initContainers{init}", "spec.containers{main}"]) {
      expect(told).toContainEqual([path, "Container created"]);
      expect(told).toContainEqual([path, "Container started"]);
    }
  });
});
