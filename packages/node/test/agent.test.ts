import { readFileSync, writeFileSync } from "node:fs";
import { CONFIG_MAPS, EVENTS, NODES, PODS, SECRETS } from "@sagong/api";
import type { Container } from "@sagong/api/gen/core-v1";
import type { Clock } from "@sagong/base";
import { IS_LINUX, realClock } from "@sagong/base/real";
import {
  type AgentCluster,
  conditionOf,
  eventually,
  FOREVER,
  readLogLines,
  openAgentCluster,
  PROCESS_TEST_TIMEOUT_MS,
  shellContainer,
  statusOf,
} from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

let cluster: AgentCluster;
beforeAll(async () => {
  cluster = await openAgentCluster({ podCidr: "127.101.0.0/16" });
});
afterAll(() => cluster.close());

/** A script that waits until the test creates the file. */
const waitForFile = (path: string): string => `until [ -e ${path} ]; do sleep 0.02; done`;

describe("the node agent", () => {
  it("registers its node as ready", async () => {
    await eventually(async () => {
      const node = await cluster.client.get(NODES, { name: "node-1" });
      expect(node.status?.conditions?.find(({ type }) => type === "Ready")?.status).toBe("True");
      expect(node.status?.nodeInfo?.containerRuntimeVersion).toMatch(/^process:\/\//);
    });
  });

  it("names its node's UID in the events about it", async () => {
    await cluster.restart();
    await eventually(async () => {
      const { uid } = (await cluster.client.get(NODES, { name: "node-1" })).metadata;
      const fieldSelector = `involvedObject.uid=${uid},reason=Starting`;
      expect((await cluster.client.list(EVENTS, { fieldSelector })).items).not.toEqual([]);
    });
  });

  it("runs a pod with its command and env, and reports status, logs and events", async () => {
    const key = { namespace: "default", name: "settings" };
    await cluster.client.create(CONFIG_MAPS, { metadata: key, data: { color: "blue" } });
    const data = { token: Buffer.from("s3cret").toString("base64") };
    await cluster.client.create(SECRETS, { metadata: key, data });
    await cluster.run("web", [
      {
        name: "main",
        command: ["sh", "-c"],
        args: [
          `pwd; env | grep -E '^(MINE|COLOR|cm_color|TOKEN|POD|IP|HOSTNAME)=' | sort; echo '$(ARGUED)'; echo oops >&2; ${FOREVER}`,
        ],
        workingDir: "/usr",
        envFrom: [{ prefix: "cm_", configMapRef: { name: "settings" } }],
        env: [
          { name: "MINE", value: "1" },
          { name: "ARGUED", value: "$(MINE)2 $$(MINE) $(UNKNOWN)" },
          { name: "COLOR", valueFrom: { configMapKeyRef: { name: "settings", key: "color" } } },
          { name: "TOKEN", valueFrom: { secretKeyRef: { name: "settings", key: "token" } } },
          { name: "POD", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } },
          { name: "IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } },
        ],
      },
    ]);
    const pod = await cluster.until("web", (now) => {
      expect(conditionOf(now, "Ready")).toBe("True");
    });
    expect(pod.status).toMatchObject({
      phase: "Running",
      hostIP: "127.0.0.1",
      qosClass: "BestEffort",
    });
    expect(pod.status?.podIP).toMatch(IS_LINUX ? /^127\.101\.\d+\.\d+$/ : /^127\.0\.0\.1$/);
    expect(statusOf(pod, "main")).toMatchObject({ restartCount: 0, ready: true, started: true });
    expect(statusOf(pod, "main").containerID).toMatch(/^process:\/\/[0-9a-f]{32}$/);
    const path = cluster.logFile(pod, "main");
    await eventually(() => expect(readLogLines(path)).toHaveLength(10));
    expect(readLogLines(path)).toContain("stderr F oops");
    // The two streams are separate pipes. The order is only defined within one stream.
    expect(readLogLines(path).filter((line) => line.startsWith("stdout"))).toEqual([
      "stdout F /usr",
      "stdout F COLOR=blue",
      "stdout F HOSTNAME=web",
      `stdout F IP=${pod.status?.podIP}`,
      "stdout F MINE=1",
      "stdout F POD=web",
      "stdout F TOKEN=s3cret",
      "stdout F cm_color=blue",
      "stdout F 12 $(MINE) $(UNKNOWN)",
    ]);
    expect(readFileSync(path, "utf8")).toMatch(
      /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}Z stdout F /m,
    );
    await eventually(async () => {
      const reasons = (await cluster.events("web")).map((text) => text.split(":")[0] ?? "");
      expect(reasons.toSorted()).toEqual(["Created", "ImageNotUnpacked", "Started"]);
    });
  });

  it("serves the log in full, as a tail, by stream, and with follow", async () => {
    const go = `${cluster.dataDir}/talk`;
    const script = `echo one; echo two >&2; ${waitForFile(go)}; echo three`;
    await cluster.run("talker", [shellContainer("main", script)], { restartPolicy: "Never" });
    await cluster.until("talker", (pod) => expect(pod.status?.phase).toBe("Running"));
    const followed = await cluster.log("talker", "main", "?follow=true", () =>
      writeFileSync(go, ""),
    );
    expect(followed.split("\n").toSorted()).toEqual(["", "one", "three", "two"].toSorted());
    const last = "?stream=Stdout&tailLines=1"; // The order of the two streams is undefined.
    expect(await cluster.log("talker", "main", last)).toBe("three\n");
    expect(await cluster.log("talker", "main", "?stream=Stderr")).toBe("two\n");
    expect(await cluster.log("talker", "main", `${last}&timestamps=true`)).toMatch(
      /^\d{4}-\S+Z three\n$/,
    );
    expect(await cluster.log("talker", "other")).toContain('container "other"');
    expect(await cluster.log("nobody", "main")).toBe('pod "nobody" does not exist');
  });

  it.each([
    ["succeeds", "exit 0", "Succeeded", { exitCode: 0, reason: "Completed" }],
    ["fails", "exit 3", "Failed", { exitCode: 3, reason: "Error" }],
    ["dies", "kill -9 $$$$", "Failed", { exitCode: 137, reason: "Error" }],
  ])(
    "reports a container that %s, and does not restart it with restartPolicy Never",
    async (name, script, phase, end) => {
      await cluster.run(name, [shellContainer("main", script)], { restartPolicy: "Never" });
      const pod = await cluster.until(name, (now) => expect(now.status?.phase).toBe(phase));
      expect(statusOf(pod, "main")).toMatchObject({ state: { terminated: end }, restartCount: 0 });
      expect(conditionOf(pod, "Ready")).toBe("False");
    },
  );

  it("restarts a failed container immediately, then backs off, and keeps the last log", async () => {
    const script = "echo $SAGONG_ROOT; exit 1"; // The path contains the number of the attempt.
    await cluster.run("crasher", [shellContainer("main", script)], { restartPolicy: "OnFailure" });
    const pod = await cluster.until("crasher", (now) => {
      expect(statusOf(now, "main").state?.waiting?.reason).toBe("CrashLoopBackOff");
    });
    const { state, lastState, restartCount } = statusOf(pod, "main");
    expect(restartCount).toBe(1);
    expect(state?.waiting?.message).toMatch(
      /^back-off 10s restarting failed container=main pod=crasher_default\(/,
    );
    expect(lastState?.terminated).toMatchObject({ exitCode: 1 });
    expect(pod.status?.phase).toBe("Running");
    const [, id = ""] = lastState?.terminated?.containerID?.split("//") ?? [];
    expect(await cluster.log("crasher", "main", "?previous=true")).toContain(`/${id}/`);
  });

  it("does not restart a successful container with restartPolicy OnFailure", async () => {
    await cluster.run("once", [shellContainer("main", "exit 0")], { restartPolicy: "OnFailure" });
    const pod = await cluster.until("once", (now) => expect(now.status?.phase).toBe("Succeeded"));
    expect(statusOf(pod, "main").restartCount).toBe(0);
  });

  it("runs init containers in order, before the main containers", async () => {
    const mount = [{ name: "shared", mountPath: "/shared" }];
    const go = `${cluster.dataDir}/initialize`;
    const note = (name: string): Container =>
      shellContainer(name, `${waitForFile(go)}; sleep 0.05; echo ${name} >> shared/order`, {
        volumeMounts: mount,
      });
    await cluster.run(
      "ordered",
      [shellContainer("main", `cat shared/order; ${FOREVER}`, { volumeMounts: mount })],
      {
        initContainers: [note("first"), note("second")],
        volumes: [{ name: "shared", emptyDir: {} }],
      },
    );
    await cluster.until("ordered", (pod) => {
      expect(conditionOf(pod, "Initialized")).toBe("False");
      expect(statusOf(pod, "main").state?.waiting?.reason).toBe("PodInitializing");
    });
    writeFileSync(go, "");
    const pod = await cluster.until("ordered", (now) => {
      expect(conditionOf(now, "Ready")).toBe("True");
    });
    expect(conditionOf(pod, "Initialized")).toBe("True");
    await eventually(async () => {
      expect(await cluster.log("ordered", "main")).toBe("first\nsecond\n");
    });
    expect(statusOf(pod, "second")).toMatchObject({
      ready: true,
      state: { terminated: { exitCode: 0 } },
    });
  });

  it("fails a pod with restartPolicy Never if its init container fails", async () => {
    const initContainers = [shellContainer("init", "exit 9")];
    await cluster.run("doomed", [shellContainer("main", FOREVER)], {
      restartPolicy: "Never",
      initContainers,
    });
    const pod = await cluster.until("doomed", (now) => expect(now.status?.phase).toBe("Failed"));
    expect(statusOf(pod, "init").state?.terminated?.exitCode).toBe(9);
    expect(statusOf(pod, "main").state?.waiting).toBeDefined();
  });

  it("runs sidecars beside the main containers, and stops them afterwards", async () => {
    const sidecar = shellContainer("side", FOREVER, { restartPolicy: "Always" });
    await cluster.run("escorted", [shellContainer("main", "exit 0")], {
      restartPolicy: "Never",
      initContainers: [sidecar],
    });
    const pod = await cluster.until("escorted", (now) => {
      expect(now.status?.phase).toBe("Succeeded");
      expect(statusOf(now, "side").state?.terminated).toBeDefined();
    });
    expect(statusOf(pod, "side").restartCount).toBe(0);
  });

  it("says how to fix a container whose command is unset or not found", async () => {
    await cluster.run("bare", [{ name: "main" }, { name: "lost", command: ["/no/such/program"] }]);
    const pod = await cluster.until("bare", (now) => {
      expect(statusOf(now, "main").state?.waiting?.reason).toBe("CommandRequired");
      expect(statusOf(now, "lost").lastState?.terminated?.reason).toBe("StartError");
    });
    expect(statusOf(pod, "main").state?.waiting?.message).toContain("set `command`");
    const { message } = statusOf(pod, "lost").lastState?.terminated ?? {};
    expect(message).toContain("no such file or directory");
    expect(pod.status?.phase).toBe("Pending");
  });

  it("fails a pod with restartPolicy Never if its program is missing, and uses containerd's exit code", async () => {
    const main = { name: "main", command: ["no-such-program"] };
    await cluster.run("absent", [main], { restartPolicy: "Never" });
    const pod = await cluster.until("absent", (now) => expect(now.status?.phase).toBe("Failed"));
    expect(statusOf(pod, "main").state?.terminated).toMatchObject({
      exitCode: 128,
      reason: "StartError",
      startedAt: "1970-01-01T00:00:00Z",
    });
  });

  it("reports a container without probes as running and ready in one update, even after a restart", async () => {
    const script = `[ -e again ] || { touch again; exit 1; }; ${FOREVER}`;
    const volumeMounts = [{ name: "data", mountPath: "/data" }];
    const main = shellContainer("main", script, { volumeMounts, workingDir: "/data" });
    const volumes = [{ name: "data", emptyDir: {} }];
    const { metadata } = await cluster.run("whole", [main], { volumes });
    const { resourceVersion = "" } = metadata;
    const fieldSelector = "metadata.name=whole";
    const options = { namespace: "default", fieldSelector, resourceVersion };
    for await (const { object } of cluster.client.watch(PODS, options)) {
      const { ready, restartCount, state } = object.status?.containerStatuses?.[0] ?? {};
      expect(ready ?? false).toBe(state?.running !== undefined);
      if (ready && restartCount === 1) break;
    }
  });

  it("reports a container with Docker's restart policy as running before it is ready", async () => {
    const annotations = { "sagong.dev/restart-policy": "no" };
    const containers = [{ ...shellContainer("main", FOREVER), image: "none" }];
    // On a busy machine, one update may hold both changes. Another pod then shows the first one.
    await eventually(async () => {
      const { metadata } = await cluster.client.create(PODS, {
        metadata: { namespace: "default", generateName: "early-", annotations },
        spec: { nodeName: "node-1", containers },
      });
      const { name, resourceVersion } = metadata;
      const options = {
        namespace: "default",
        fieldSelector: `metadata.name=${name}`,
        resourceVersion,
      };
      const seen: unknown[] = [];
      for await (const { object } of cluster.client.watch(PODS, options)) {
        const { ready, state } = object.status?.containerStatuses?.[0] ?? {};
        if (state?.running) seen.push(ready);
        if (ready) break;
      }
      expect(seen[0]).toBe(false);
    });
  });

  it("never marks a container ready if it exits at once, even after a restart", async () => {
    // "At once" means within 250 ms. On this clock they never pass, however slowly `false` runs.
    const nowMs = Date.now();
    const real = realClock();
    const clock: Clock = {
      ...real,
      wallMs: () => nowMs,
      schedule: (ms, callback) => (ms < 250 ? real.schedule(ms, callback) : { cancel: () => {} }),
    };
    const own = await openAgentCluster({ podCidr: "127.115.0.0/16", clock });
    onTestFinished(() => own.close());
    const { metadata } = await own.run("brief", [{ name: "main", command: ["false"] }]);
    const { resourceVersion = "" } = metadata;
    const fieldSelector = "metadata.name=brief";
    const options = { namespace: "default", fieldSelector, resourceVersion };
    const seen: unknown[] = [];
    for await (const { object } of own.client.watch(PODS, options)) {
      const { ready, restartCount, state } = object.status?.containerStatuses?.[0] ?? {};
      seen.push(ready);
      if (restartCount === 1 && state?.waiting?.reason === "CrashLoopBackOff") break;
    }
    expect(seen).not.toContain(true);
  });

  it("keeps a container waiting if its environment cannot be resolved, and says why", async () => {
    const env = [
      { name: "A", valueFrom: { configMapKeyRef: { name: "absent", key: "k", optional: true } } },
      { name: "B", valueFrom: { configMapKeyRef: { name: "absent", key: "k" } } },
    ];
    await cluster.run("unset", [shellContainer("main", FOREVER, { env })]);
    const pod = await cluster.until("unset", (now) => {
      expect(statusOf(now, "main").state?.waiting).toEqual({
        reason: "CreateContainerConfigError",
        message: 'configmap "absent" not found',
      });
    });
    expect(pod.status?.phase).toBe("Pending");
  });

  it("stops a pod that exceeds activeDeadlineSeconds", async () => {
    await cluster.run("short", [shellContainer("main", FOREVER)]);
    await cluster.until("short", (now) => expect(now.status?.phase).toBe("Running"));
    const key = { namespace: "default", name: "short" };
    const deadline = { spec: { activeDeadlineSeconds: 1 } };
    await cluster.client.patch(PODS, key, deadline, { type: "merge" });
    const pod = await cluster.until("short", (now) => {
      expect(now.status?.phase).toBe("Failed");
      expect(statusOf(now, "main").state?.terminated).toBeDefined();
    });
    expect(pod.status?.reason).toBe("DeadlineExceeded");
    expect(await cluster.log("short", "main")).toBe(""); // The pod object and its logs still exist.
  });
});
