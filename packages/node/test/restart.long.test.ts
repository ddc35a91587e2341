import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Pod } from "@sagong/api/gen/core-v1";
import { seededRandom, silentLogger } from "@sagong/base";
import { identifyProcess, realClock } from "@sagong/base/real";
import {
  type AgentCluster,
  conditionOf,
  eventually,
  FOREVER,
  readLogLines,
  openAgentCluster,
  PROCESS_TEST_TIMEOUT_MS,
  processesIn,
  shellContainer,
  statusOf,
} from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { endOrphanedPods } from "../src/agent/pods/end-orphaned-pods.ts";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

let cluster: AgentCluster;
beforeAll(async () => {
  cluster = await openAgentCluster({ podCidr: "127.102.0.0/16" });
});
afterAll(() => cluster.close());

const expectReady = (pod: Pod): void => expect(conditionOf(pod, "Ready")).toBe("True");

/**
 * Resolves with the last word in the first log line of the container `main`. Scripts print this
 * line after setting their trap, so a later SIGTERM cannot end them too early.
 */
const firstWord = (pod: Pod): Promise<string> =>
  eventually(() => {
    const [line = ""] = readLogLines(cluster.logFile(pod, "main"));
    expect(line).not.toBe("");
    return line.split(" ").at(-1) ?? "";
  });

describe("the node agent's shutdown", () => {
  it("stops both running containers and containers that are still starting", async () => {
    const own = await openAgentCluster({ podCidr: "127.103.0.0/16", shutdownGraceMs: 1_000 });
    const names = Array.from({ length: 8 }, (_, i) => `pod-${i}`);
    await Promise.all(names.map((name) => own.run(name, [shellContainer("main", FOREVER)])));
    await eventually(() => expect(processesIn(own.dataDir)).not.toEqual([]));
    let ended = -1;
    await own.restart(async () => {
      ended = processesIn(own.dataDir).length;
    });
    await own.close();
    expect(ended).toBe(0);
  });
});

describe("the node agent's start after a shutdown", () => {
  it("restarts the stopped containers without backoff, every time", async () => {
    const own = await openAgentCluster({ podCidr: "127.103.0.0/16", shutdownGraceMs: 1_000 });
    const isBack = (restartCount: number) => (pod: Pod) =>
      expect(statusOf(pod, "main")).toMatchObject({ restartCount, ready: true });
    await own.run("web", [shellContainer("main", FOREVER)]);
    await own.until("web", expectReady);
    for (const count of [1, 2]) {
      await own.restart();
      await own.until("web", isBack(count));
    }
    const { state, lastState } = statusOf(await own.get("web"), "main");
    await own.close();
    const endedMs = Date.parse(lastState?.terminated?.finishedAt ?? "");
    // The first back-off would be ten seconds.
    expect(Date.parse(state?.running?.startedAt ?? "") - endedMs).toBeLessThan(10_000);
  });
});

describe("the node agent's deletions", () => {
  it("runs preStop, sends SIGTERM, and deletes the pod when it has stopped", async () => {
    const note = `${cluster.dataDir}/noted`;
    await cluster.run("polite", [
      shellContainer(
        "main",
        `trap 'echo term >> ${note}; exit 0' TERM; echo ready; while :; do sleep 0.02; done`,
        {
          lifecycle: { preStop: { exec: { command: ["sh", "-c", `echo stop >> ${note}`] } } },
        },
      ),
    ]);
    const pod = await cluster.until("polite", expectReady);
    await firstWord(pod);
    await cluster.remove("polite");
    await cluster.waitUntilGone("polite");
    expect(readFileSync(note, "utf8")).toBe("stop\nterm\n");
    expect(await cluster.events("polite")).toContain("Killing: Stopping container main");
    expect(() => readFileSync(cluster.logFile(pod, "main"))).toThrow("ENOENT");
  });

  it("runs a sidecar's preStop at once, but sends its SIGTERM after the main container has ended", async () => {
    const note = `${cluster.dataDir}/order`;
    const trapping = (onTerm: string): string =>
      `trap '${onTerm}; exit 0' TERM; echo ready; while :; do sleep 0.02; done`;
    const side = shellContainer("side", trapping(`echo side >> ${note}`), {
      restartPolicy: "Always",
      lifecycle: { preStop: { exec: { command: ["sh", "-c", `echo hook >> ${note}`] } } },
    });
    const afterHook = `until [ -s ${note} ]; do sleep 0.02; done; sleep 0.2; echo main >> ${note}`;
    await cluster.run("ordered", [shellContainer("main", trapping(afterHook))], {
      initContainers: [side],
    });
    await firstWord(await cluster.until("ordered", expectReady));
    await cluster.remove("ordered");
    await cluster.waitUntilGone("ordered");
    expect(readFileSync(note, "utf8")).toBe("hook\nmain\nside\n");
  });

  it("sends SIGKILL to the process group after the grace period", async () => {
    const script = "trap '' TERM; sleep 1000 & echo $!; while :; do sleep 0.02; done";
    await cluster.run("stubborn", [shellContainer("main", script)]);
    const pod = await cluster.until("stubborn", expectReady);
    const child = Number(await firstWord(pod));
    const startMs = performance.now();
    await cluster.remove("stubborn", 1);
    await cluster.waitUntilGone("stubborn");
    expect(performance.now() - startMs).toBeGreaterThan(900);
    await eventually(() => expect(identifyProcess(child)).toBeUndefined());
  });

  it("stops a force-deleted pod immediately", async () => {
    await cluster.run("forced", [shellContainer("main", FOREVER)], {
      terminationGracePeriodSeconds: 0,
    });
    await cluster.until("forced", expectReady);
    const before = processesIn(cluster.dataDir).length;
    await cluster.remove("forced", 0);
    await eventually(() => expect(processesIn(cluster.dataDir)).toHaveLength(before - 1));
  });

  it("deletes a pod that never ran", async () => {
    await cluster.run("unborn", [{ name: "main" }]);
    await cluster.until("unborn", (pod) => expect(pod.status?.podIP).toBeDefined());
    await cluster.remove("unborn");
    await cluster.waitUntilGone("unborn");
  });
});

describe("endOrphanedPods()", () => {
  it("stops the pods that a previous agent left running, and keeps their data", async () => {
    const note = `${cluster.dataDir}/left`;
    const script = `echo start >> data/log; trap 'echo term > ${note}; exit' TERM; echo ready; while :; do sleep 0.02; done`;
    const main = shellContainer("main", script, {
      volumeMounts: [{ name: "data", mountPath: "/data" }],
    });
    const pod = await cluster.run("left", [main], { volumes: [{ name: "data", emptyDir: {} }] });
    await firstWord(await cluster.until("left", expectReady));
    let count = 0;
    let left: readonly number[] = [];
    await cluster.restart(async () => {
      const around = { clock: realClock(), random: seededRandom(1), logger: silentLogger };
      count = await endOrphanedPods({ dataDir: cluster.dataDir, graceMsMax: 5_000 }, around);
      left = processesIn(cluster.dataDir);
    });
    expect(count).toBeGreaterThan(0);
    expect(left).toEqual([]);
    expect(readFileSync(note, "utf8")).toBe("term\n");
    const log = join(cluster.dataDir, "pods", pod.metadata.uid ?? "", "volumes/data/log");
    await eventually(() => expect(readFileSync(log, "utf8")).toBe("start\nstart\n"));
  });
});

describe("the node agent's restarts", () => {
  it("do not lose, duplicate or restart processes", async () => {
    await cluster.run("steady", [
      shellContainer("one", `echo $$$$; ${FOREVER}`),
      shellContainer("two", FOREVER),
    ]);
    const before = await cluster.until("steady", expectReady);
    const processes = processesIn(cluster.dataDir);
    await cluster.restart();
    // A new pod proves that the agent has processed all existing ones.
    await cluster.run("after", [shellContainer("main", "exit 0")], { restartPolicy: "Never" });
    await cluster.until("after", (pod) => expect(pod.status?.phase).toBe("Succeeded"));
    const after = await cluster.until("steady", expectReady);
    expect(processesIn(cluster.dataDir)).toEqual(processes);
    for (const name of ["one", "two"]) {
      expect(statusOf(after, name)).toEqual(statusOf(before, name));
    }
    expect(after.status?.podIP).toBe(before.status?.podIP);
    expect(readLogLines(cluster.logFile(after, "one"))).toHaveLength(1);
  });

  it("detect containers that exited meanwhile, and apply the restart policy", async () => {
    const waitThenExitScript = (code: number): string =>
      `echo run; while [ ! -e ${cluster.dataDir}/go ]; do sleep 0.02; done; exit ${code}`;
    await cluster.run("ended", [shellContainer("main", waitThenExitScript(4))], {
      restartPolicy: "Never",
    });
    await cluster.run("again", [shellContainer("main", waitThenExitScript(5))]);
    for (const name of ["ended", "again"]) await cluster.until(name, expectReady);
    const before = processesIn(cluster.dataDir).length;
    await cluster.restart(async () => {
      writeFileSync(`${cluster.dataDir}/go`, "");
      await eventually(() => expect(processesIn(cluster.dataDir)).toHaveLength(before - 2));
      rmSync(`${cluster.dataDir}/go`);
    });
    const ended = await cluster.until("ended", (pod) => expect(pod.status?.phase).toBe("Failed"));
    expect(statusOf(ended, "main").state?.terminated?.exitCode).toBe(4);
    const again = await cluster.until("again", (pod) => {
      expect(statusOf(pod, "main")).toMatchObject({ restartCount: 1, ready: true });
    });
    expect(statusOf(again, "main").lastState?.terminated?.exitCode).toBe(5);
  });

  it("do not repeat a RestartAllContainers action that has already run", async () => {
    const folder = mkdtempSync(join(tmpdir(), "sagong-restart-all-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const [first, other] = [join(folder, "first"), join(folder, "other")];
    const exitCodes = { operator: "In", values: [88] };
    const rules = [{ action: "RestartAllContainers", exitCodes }];
    const once = `[ -e ${first} ] && exec sleep 1000; until [ -e ${other} ]; do sleep 0.1; done; touch ${first}; exit 88`;
    await cluster.run(
      "together",
      [
        shellContainer("main", once, { restartPolicy: "Never", restartPolicyRules: rules }),
        shellContainer("other", `touch ${other}; exec sleep 1000`),
      ],
      { restartPolicy: "Never", initContainers: [shellContainer("init", "true")] },
    );
    const areAgain = (pod: Pod): void => {
      expectReady(pod);
      const { initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
      const all = [...initContainerStatuses, ...containerStatuses];
      expect(all.map(({ restartCount }) => restartCount)).toEqual([1, 1, 1]);
      expect(conditionOf(pod, "AllContainersRestarting")).toBe("False");
    };
    const before = await cluster.until("together", areAgain);
    expect(statusOf(before, "main").lastState?.terminated?.exitCode).toBe(88);
    await cluster.restart();
    await cluster.run("later", [shellContainer("main", "exec sleep 1000")]);
    await cluster.until("later", expectReady);
    areAgain(await cluster.get("together"));
  });

  it("stop pods that were deleted meanwhile, and remove their folders", async () => {
    await cluster.run("dropped", [shellContainer("main", FOREVER)]);
    const pod = await cluster.until("dropped", expectReady);
    const before = processesIn(cluster.dataDir).length;
    await cluster.restart(() => cluster.remove("dropped", 0));
    await eventually(() => expect(processesIn(cluster.dataDir)).toHaveLength(before - 1));
    await eventually(() =>
      expect(() => readFileSync(cluster.logFile(pod, "main"))).toThrow("ENOENT"),
    );
  });

  it("gracefully stop pods that were deleted meanwhile, with preStop and then SIGTERM", async () => {
    const note = `${cluster.dataDir}/graceful`;
    const main = shellContainer(
      "main",
      `trap 'echo term >> ${note}; exit' TERM; echo ready; while :; do sleep 0.02; done`,
      {
        lifecycle: { preStop: { exec: { command: ["sh", "-c", `echo stop >> ${note}`] } } },
      },
    );
    await cluster.run("graceful", [main]);
    await firstWord(await cluster.until("graceful", expectReady));
    await cluster.restart(() => cluster.remove("graceful", 0));
    await eventually(() => expect(readFileSync(note, "utf8")).toBe("stop\nterm\n"));
  });

  it("keep ready pods ready until their probes run again", async () => {
    const readinessProbe = { exec: { command: ["true"] }, initialDelaySeconds: 1 };
    await cluster.run("probed", [shellContainer("main", FOREVER, { readinessProbe })]);
    const before = await cluster.until("probed", expectReady);
    await cluster.restart();
    await cluster.run("later", [shellContainer("main", "exit 0")], { restartPolicy: "Never" });
    await cluster.until("later", (pod) => expect(pod.status?.phase).toBe("Succeeded"));
    expect((await cluster.get("probed")).status?.conditions).toEqual(before.status?.conditions);
  });

  it("resume deletions that were in progress, without waiting for them to finish", async () => {
    const script = "trap 'sleep 0.3; exit 0' TERM; echo ready; while :; do sleep 0.02; done";
    await cluster.run("slow", [shellContainer("main", script)]);
    await firstWord(await cluster.until("slow", expectReady));
    await cluster.remove("slow");
    await eventually(async () =>
      expect(await cluster.events("slow")).toContain("Killing: Stopping container main"),
    );
    await cluster.restart();
    await cluster.waitUntilGone("slow");
  });

  it("record the ImageNotUnpacked event only once per pod", async () => {
    const told = (await cluster.events("steady")).filter((text) =>
      text.startsWith("ImageNotUnpacked"),
    );
    expect(told).toHaveLength(1);
  });
});
