import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CONFIG_MAPS, NAMESPACES } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import {
  type AgentCluster,
  FOREVER,
  openAgentCluster,
  PROCESS_TEST_TIMEOUT_MS,
  shellContainer,
  statusOf,
} from "@sagong/fixtures/agent-cluster";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { mayMount } from "../src/agent/runtime/mounts.ts";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

let cluster: AgentCluster;
beforeAll(async () => {
  cluster = await openAgentCluster({ podCidr: "127.137.0.0/16" });
});
afterAll(() => cluster.close());
afterEach(() => setEnforceLevel(null));

async function setEnforceLevel(level: string | null): Promise<void> {
  const metadata = { labels: { "pod-security.kubernetes.io/enforce": level } };
  await cluster.client.patch(NAMESPACES, { name: "default" }, { metadata }, { type: "merge" });
}

const refusal = (why: string) => ({
  reason: "HostProcessForbidden",
  message: `The pod may not run as processes of the machine: ${why}`,
});
const BASELINE = refusal('namespace "default" enforces Pod Security "baseline"');
const expectWaitingState = (state: object) => (pod: Pod) =>
  expect(statusOf(pod, "main").state?.waiting).toMatchObject(state);
const runs = (pod: Pod) => expect(pod.status?.phase).toBe("Running");

describe("host processes in a namespace that enforces Pod Security", () => {
  it("do not start on a node that cannot run images", async () => {
    await setEnforceLevel("baseline");
    await cluster.run("new", [shellContainer("main", FOREVER)]);
    await cluster.until("new", expectWaitingState(BASELINE));
  });

  it("do not start even if the pod's sandbox was created before the namespace was labelled", async () => {
    const envFrom = [{ configMapRef: { name: "late" } }];
    await cluster.run("old", [shellContainer("main", FOREVER, { image: "host", envFrom })]);
    await cluster.until("old", expectWaitingState({ reason: "CreateContainerConfigError" }));
    await setEnforceLevel("baseline");
    await cluster.client.create(CONFIG_MAPS, { metadata: { namespace: "default", name: "late" } });
    await cluster.restart(); // The new agent tries at once.
    await cluster.until("old", expectWaitingState(BASELINE));
    for (const name of ["new", "old"]) await cluster.remove(name, 0);
  });

  it("are stopped if they already run", async () => {
    await cluster.run("running", [shellContainer("main", FOREVER)]);
    await cluster.until("running", runs);
    await cluster.restart(() => setEnforceLevel("baseline"));
    await cluster.until("running", ({ status }) =>
      expect(status).toMatchObject({ phase: "Failed", ...BASELINE }),
    );
  });
});

it("a node with --host-processes=never stops host processes, and starts none", async () => {
  const never = refusal("its node runs with --host-processes=never");
  await cluster.run("before", [shellContainer("main", FOREVER)]);
  await cluster.until("before", runs);
  await cluster.restart(undefined, { hostProcesses: "never" });
  await cluster.run("after", [shellContainer("main", FOREVER, { image: "host" })]);
  await cluster.until("after", expectWaitingState(never));
  await cluster.until("before", ({ status }) =>
    expect(status).toMatchObject({ phase: "Failed", ...never }),
  );
  await cluster.restart();
});

const canTry = process.getuid?.() === 0 && existsSync("/usr/bin/setpriv");

it.skipIf(!canTry)(
  `no_new_privs is set on request, and for non-root users${canTry ? "" : " (skipped: needs root and setpriv)"}`,
  async () => {
    const cases = [
      [{}, 0],
      [{ allowPrivilegeEscalation: false }, 1],
      [{ runAsUser: 4711 }, 1],
      [{ runAsUser: 4711, capabilities: { drop: ["ALL"] } }, 1],
      [{ runAsUser: 4711, allowPrivilegeEscalation: true }, 0],
    ] as const;
    const containers = cases.map(([securityContext, flag], i) => {
      const check = `grep -q 'NoNewPrivs:.${flag}' /proc/self/status`;
      const readinessProbe = { exec: { command: ["sh", "-c", check] }, periodSeconds: 1 };
      return shellContainer(`c${i}`, `${check} && exec sleep 1000`, {
        securityContext,
        readinessProbe,
      });
    });
    await cluster.run("flags", containers);
    await cluster.until("flags", ({ status }) =>
      expect(status?.containerStatuses?.map(({ ready }) => ready)).toEqual(cases.map(() => true)),
    );
  },
);

const canMount = canTry && mayMount();

it.skipIf(!canMount)(
  `read-only mounts and dropped capabilities hold for root, too${canMount ? "" : " (skipped: needs root, setpriv and the right to mount)"}`,
  async () => {
    const path = mkdtempSync(join(tmpdir(), "sagong-read-only-"));
    onTestFinished(() => rmSync(path, { recursive: true }));
    mkdirSync(join(path, "inner"));
    const script = `for file in here $SAGONG_ROOT/data/a ${path}/b $SAGONG_ROOT/open/c; do
        touch $file 2>/dev/null && echo written || echo refused
      done; grep -E 'Cap(Eff|Bnd)' /proc/self/status | cut -f2`;
    const main = shellContainer("main", script, {
      image: "host",
      workingDir: "/data",
      securityContext: { capabilities: { drop: ["ALL"], add: ["CHOWN"] } },
      volumeMounts: [
        { name: "data", mountPath: "/data", readOnly: true },
        { name: "data", mountPath: "/open", subPath: "inner" },
      ],
    });
    const volumes = [{ name: "data", hostPath: { path } }];
    await cluster.run("guarded", [main], { volumes, restartPolicy: "Never" });
    await cluster.until("guarded", ({ status }) => expect(status?.phase).toBe("Succeeded"));
    const onlyChown = "1".padStart(16, "0");
    expect(await cluster.log("guarded", "main")).toBe(
      `refused\nrefused\nrefused\nwritten\n${onlyChown}\n${onlyChown}\n`,
    );
    expect(readdirSync(path, { recursive: true })).toEqual(["inner", "inner/c"]);
  },
);

it("the image host does not start with a protection that no host process can have", async () => {
  const securityContext = { readOnlyRootFilesystem: true };
  await cluster.run("open", [shellContainer("main", FOREVER, { image: "host", securityContext })]);
  const message = expect.stringContaining("cannot enforce readOnlyRootFilesystem");
  await cluster.until("open", expectWaitingState({ message }));
});
