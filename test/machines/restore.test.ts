/**
 * A control plane on three machines loses two machines and then the last one. It is rebuilt from a
 * backup with the commands in docs/operate/backups.md.
 */
import { once } from "node:events";
import { readEnvironmentFile } from "@sagong/orchestrator/parts";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { ControlPlane, SAGONG, WAIT_MS } from "./support/control-plane.ts";
import { hasMachines } from "../support/machines.ts";
import { BackupProcess, hasBuckets, makeAgeKey, startBucket } from "../support/buckets.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const TEST_MS = 600_000;
const PASSWORD = { secretKeyRef: { name: "login", key: "password" } };
const OBJECTS = {
  apiVersion: "v1",
  kind: "List",
  items: [
    {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: "login" },
      stringData: { password: "kept" },
    },
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: "web" },
      spec: {
        selector: { matchLabels: { app: "web" } },
        template: {
          metadata: { labels: { app: "web" } },
          spec: {
            terminationGracePeriodSeconds: 0,
            containers: [
              {
                name: "c",
                image: "host",
                command: ["sleep", "infinity"],
                env: [{ name: "PASSWORD", valueFrom: PASSWORD }],
              },
            ],
          },
        },
      },
    },
  ],
};

const KEPT_FLAGS = "--apiserver-arg allow-privileged=false";

describe.skipIf(!hasMachines() || findTool("kubectl") === undefined)("a lost control plane", () => {
  let plane: ControlPlane;
  const backup = (): string => plane.folder("cluster.tar");
  /** Runs a command in the pod, which also needs the secret. */
  const expectWorkload = (name: string): Promise<void> =>
    retryUntil("the workload runs", WAIT_MS, async () =>
      expect(await plane.kubectl(name, "exec deployment/web -- printenv PASSWORD")).toBe("kept"),
    );
  const nodes = (name: string): Promise<string> => plane.kubectl(name, "get nodes -o name");

  beforeAll(async () => {
    plane = await ControlPlane.open({ a: "10.31.0.1", b: "10.31.0.2", c: "10.31.0.3" });
    await plane.start("a", `init --node-name a --apiserver-cert-extra-sans api.test`);
    // The machines that join must also get a flag that was set after the first start.
    await plane
      .machine("a")
      .runOrThrow(`${SAGONG} init --data-dir ${plane.folder("a")} ${KEPT_FLAGS}`);
    for (const name of ["b", "c"]) {
      await plane.start(name, `${await plane.joinArguments("a")} --node-name ${name}`);
    }
    await retryUntil("the objects are written", WAIT_MS, () =>
      plane.kubectl("a", "apply -f -", JSON.stringify(OBJECTS)),
    );
    await expectWorkload("a");
    await plane
      .machine("c")
      .runOrThrow(`${SAGONG} backup save ${backup()} --data-dir ${plane.folder("c")}`);
  }, TEST_MS);
  afterAll(() => plane.close(), TEST_MS);

  it(
    "continues on the last remaining machine, which lists the missing machines",
    async () => {
      await plane.destroy("a");
      await plane.destroy("b");
      const last = plane.running.get("c");
      await retryUntil("c says what it waits for", WAIT_MS, async () =>
        expect(last?.output).toContain(
          "Waiting for a (10.31.0.1) and b (10.31.0.2): the control plane needs 2 of its 3 machines.",
        ),
      );
      last?.child.kill("SIGTERM");
      if (last?.child.exitCode === null) await once(last.child, "exit");
      const said = await plane.start("c", "join --force-new-cluster");
      expect(said).toContain("Continuing without a and b: never start them again with their data");
      expect(await nodes("c")).toBe("node/c");
      await expectWorkload("c");
    },
    TEST_MS,
  );

  it(
    "is rebuilt from a backup on new machines",
    async () => {
      await plane.destroy("c");
      // The backup is of a machine that joined, and has inherited the flag.
      expect(await plane.start("a", `init --node-name a --restore-from ${backup()}`)).toContain(
        "Kept from earlier starts: allow-privileged",
      );
      expect(await nodes("a")).toBe("node/a");
      const system = await plane.kubectl("a", "get namespace kube-system -o yaml --as member");
      expect(system).toContain("sagong.dev/restored-at");
      const servers = "get endpoints kubernetes -o jsonpath={.subsets[*].addresses[*].ip}";
      expect(await plane.kubectl("a", servers)).toBe("10.31.0.1");
      await expectWorkload("a");
      const ca = `--cacert ${plane.folder("a")}/pki/ca.crt`;
      const named = "--resolve api.test:6443:10.31.0.1 https://api.test:6443/readyz";
      expect(await plane.machine("a").runOrThrow(`curl -sS ${ca} ${named}`)).toBe("ok");

      await plane.start("b", `${await plane.joinArguments("a")} --node-name b`);
      const members = await plane.machine("b").runOrThrow(`${SAGONG} kv member list`);
      const names = members.split("\n").map((line) => line.split(", ")[2]);
      expect(new Set(names)).toEqual(new Set(["a", "b"]));
    },
    TEST_MS,
  );
});

it.skipIf(!hasMachines() || !hasBuckets() || findTool("kubectl") === undefined)(
  "a control plane is rebuilt from the continuous backup in a bucket",
  async () => {
    const plane = await ControlPlane.open({ a: "10.32.0.1" });
    onTestFinished(() => plane.close(), TEST_MS);
    const machine = plane.machine("a");
    await using bucket = await startBucket("minio", plane.folder("minio"), {
      prefix: machine.prefix,
    });
    const { identity, recipient } = await makeAgeKey(plane.folder("backup.key"));
    await plane.start("a", `init --node-name a ${KEPT_FLAGS}`);
    const kubeconfig = plane.folder("old.kubeconfig");
    await machine.runOrThrow(`cp ${plane.folder("a")}/kubeconfig ${kubeconfig}`);
    await using backup = new BackupProcess(["s3://backups/shop", `--recipient=${recipient}`], {
      env: { ...bucket.env, ...readEnvironmentFile(plane.folder("a")) },
      prefix: machine.prefix,
    });
    await backup.waitFor("saved the whole store");
    await plane.kubectl("a", "apply -f -", JSON.stringify(OBJECTS));
    await plane.kubectl("a", "rollout status deployment/web");
    await backup.end("SIGTERM");
    await plane.destroy("a");

    for (const [name, value] of Object.entries(bucket.env)) vi.stubEnv(name, value);
    onTestFinished(() => void vi.unstubAllEnvs());
    const line = `init --node-name a --restore-from s3://backups/shop --identity ${identity}`;
    expect(await plane.start("a", line)).toContain("Kept from earlier starts: allow-privileged");
    // The old kubeconfig works only with the old authority.
    const kubectl = `${findTool("kubectl")} --kubeconfig ${kubeconfig}`;
    await retryUntil("the workload runs", WAIT_MS, async () =>
      expect(await machine.runOrThrow(`${kubectl} exec deployment/web -- printenv PASSWORD`)).toBe(
        "kept",
      ),
    );
  },
  TEST_MS,
);
