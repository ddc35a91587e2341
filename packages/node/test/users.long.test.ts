import { execFile } from "node:child_process";
import { chmodSync, readFileSync, readlinkSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import {
  CONFIG_MAPS,
  PERSISTENT_VOLUME_CLAIMS,
  SECRETS,
  SERVICE_ACCOUNTS,
  STORAGE_CLASSES,
} from "@sagong/api";
import type { Container } from "@sagong/api/gen/core-v1";
import { LOCAL_PROVISIONER } from "@sagong/api/types";
import {
  type AgentCluster,
  conditionOf,
  FOREVER,
  openAgentCluster,
  type PodSpecParts,
  PROCESS_TEST_TIMEOUT_MS,
  statusOf,
} from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { PODS_GROUP } from "../src/agent/folder-access.ts";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

const isRoot = process.getuid?.() === 0;
const inCi = process.env["CI"] === "true";
const USER = 4711;
const GROUP = 4712;
const FS_GROUP = 4713;

let cluster: AgentCluster;

/** Runs a script in a pod and returns the lines of its log. */
async function runForOutput(name: string, script: string, spec: PodSpecParts): Promise<string[]> {
  const main: Container = { name: "main", command: ["sh", "-c", script], volumeMounts: MOUNTS };
  await cluster.run(name, [main], { restartPolicy: "Never", volumes: VOLUMES, ...spec });
  await cluster.until(name, (pod) => expect(pod.status?.phase).toMatch(/Succeeded|Failed/));
  return (await cluster.log(name, "main")).trimEnd().split("\n");
}

const key = { namespace: "default", name: "own" };
const VOLUMES = [
  { name: "conf", configMap: { name: "own" } },
  { name: "secret", secret: { secretName: "own" } },
  { name: "closed", secret: { secretName: "own", defaultMode: 0o400 } },
  {
    name: "labels",
    downwardAPI: { items: [{ path: "name", fieldRef: { fieldPath: "metadata.name" } }] },
  },
  { name: "all", projected: { sources: [{ secret: { name: "own" } }] } },
  { name: "data", emptyDir: {} },
];
const MOUNTS = VOLUMES.map(({ name }) => ({ name, mountPath: `/${name}` }));

describe.skipIf(!isRoot && !inCi)("a pod with runAsUser (skipped: needs root)", () => {
  beforeAll(async () => {
    cluster = await openAgentCluster({ podCidr: "127.106.0.0/16" });
    await cluster.client.create(CONFIG_MAPS, { metadata: key, data: { color: "blue" } });
    const data = { token: Buffer.from("s3cret").toString("base64") };
    await cluster.client.create(SECRETS, { metadata: key, data });
  });
  afterAll(() => cluster?.close());

  it("reads all volumes by relative path and through $SAGONG_ROOT, and writes to its own volumes", async () => {
    const script = `id -u; id -g
      for file in conf/color secret/token labels/name all/token; do cat $file; echo; done
      cd /; cat $SAGONG_ROOT/secret/token; echo
      echo mine > $SAGONG_ROOT/data/x && cat $SAGONG_ROOT/data/x
      echo here > $SAGONG_ROOT/y && cat $SAGONG_ROOT/y
      echo out > /dev/stdout; cat $SAGONG_ROOT/closed/token 2> /dev/null || echo refused`;
    const securityContext = { runAsUser: USER, runAsGroup: GROUP };
    expect(await runForOutput("reader", script, { securityContext })).toEqual([
      String(USER),
      String(GROUP),
      "blue",
      "s3cret",
      "reader",
      "s3cret",
      "s3cret",
      "mine",
      "here",
      "out",
      "refused",
    ]);
    const { user } = statusOf(await cluster.get("reader"), "main");
    expect(user?.linux).toMatchObject({ uid: USER, gid: GROUP });
  });

  it("reads group-only files if fsGroup is set, and shares new files with the group", async () => {
    const script = `cat closed/token; echo; stat -L -c '%a %g' closed/token data
      umask 002; echo x > data/new; stat -c '%g' data/new; id -G | tr ' ' '\\n' | grep -c ${FS_GROUP}`;
    const securityContext = { runAsUser: USER, fsGroup: FS_GROUP };
    expect(await runForOutput("grouped", script, { securityContext })).toEqual([
      "s3cret",
      `440 ${FS_GROUP}`,
      `2777 ${FS_GROUP}`,
      String(FS_GROUP),
      "1",
    ]);
  });

  it("owns its token, which other users cannot read", async () => {
    const { metadata } = await cluster.client.create(SERVICE_ACCOUNTS, { metadata: key });
    const token = { sources: [{ serviceAccountToken: { path: "token" } }] };
    const volumes = VOLUMES.map((one) => (one.name === "all" ? { ...one, projected: token } : one));
    const securityContext = { runAsUser: USER };
    const spec = { volumes, securityContext, serviceAccountName: metadata.name };
    const script = "test -r all/token && stat -L -c '%a %u' all/token conf/color";
    expect(await runForOutput("owner", script, spec)).toEqual([`600 ${USER}`, "644 0"]);
  });

  it("has secrets that other users of the machine cannot read", async () => {
    const script = FOREVER;
    const main: Container = { name: "main", command: ["sh", "-c", script], volumeMounts: MOUNTS };
    const spec = { securityContext: { runAsUser: USER }, volumes: VOLUMES };
    const { metadata } = await cluster.run("holder", [main], spec);
    await cluster.until("holder", (pod) => expect(conditionOf(pod, "Ready")).toBe("True"));
    const file = join(cluster.dataDir, "pods", metadata.uid ?? "", "volumes/secret/token");
    expect(statSync(file).isFile()).toBe(true);
    // The same user must not read the file outside of the pod either.
    const as = [`--reuid=${USER}`, `--regid=${USER}`, "--clear-groups", "cat", file];
    await expect(promisify(execFile)("setpriv", as)).rejects.toThrow("Permission denied");
  });

  it("uses a claim that other accounts cannot enter, even in a folder that was open", async () => {
    await cluster.restart(async () => chmodSync(cluster.dataDir, 0o711));
    const storageClass = { metadata: { name: "own" }, provisioner: LOCAL_PROVISIONER };
    await cluster.client.create(STORAGE_CLASSES, storageClass);
    const resources = { requests: { storage: "1Mi" } };
    const spec = { accessModes: ["ReadWriteOnce"], storageClassName: "own", resources };
    await cluster.client.create(PERSISTENT_VOLUME_CLAIMS, { metadata: key, spec });
    const claim = { name: "data", persistentVolumeClaim: { claimName: key.name } };
    const volumes = [...VOLUMES.slice(0, -1), claim];
    const script = "echo marker | tee data/marker $SAGONG_ROOT/marker; pwd";
    const securityContext = { runAsUser: USER };
    const [, root = ""] = await runForOutput("claimer", script, { securityContext, volumes });
    const { metadata } = await cluster.get("claimer");
    const volume = readlinkSync(join(cluster.dataDir, "pods", metadata.uid ?? "", "volumes/data"));
    for (const folder of [volume, root]) {
      expect(statSync(join(folder, "marker")).size).toBe("marker\n".length);
      const as = [
        `--reuid=${USER}`,
        `--regid=${USER}`,
        "--clear-groups",
        "cat",
        `${folder}/marker`,
      ];
      await expect(promisify(execFile)("setpriv", as)).rejects.toThrow("Permission denied");
    }
  });

  it("is restarted if an older agent started it without the group of the node's folder", async () => {
    const spec = { securityContext: { runAsUser: USER } };
    await cluster.run("older", [{ name: "main", command: ["sleep", "1000"] }], spec);
    const pod = await cluster.until("older", (one) => expect(one.status?.phase).toBe("Running"));
    const id = statusOf(pod, "main").containerID?.replace("process://", "") ?? "";
    const record = join(cluster.dataDir, "runtime/containers", id, "container.json");
    await cluster.restart(async () =>
      writeFileSync(record, readFileSync(record, "utf8").replace(`[${PODS_GROUP},`, "[")),
    );
    await cluster.until("older", (one) =>
      expect(statusOf(one, "main")).toMatchObject({ restartCount: 1, ready: true }),
    );
    expect(statusOf(await cluster.get("holder"), "main").restartCount).toBe(0);
  });

  it("reads volumes by relative path if a parent folder is inaccessible, and gets an event", async () => {
    const closed = await openAgentCluster({ podCidr: "127.108.0.0/16", isInClosedFolder: true });
    await closed.client.create(CONFIG_MAPS, { metadata: key, data: { color: "blue" } });
    const script = "cat conf/color; cat $SAGONG_ROOT/conf/color 2> /dev/null || echo ' refused'";
    const [conf] = VOLUMES;
    const volumeMounts = MOUNTS.slice(0, 1);
    await closed.run("reader", [{ name: "main", command: ["sh", "-c", script], volumeMounts }], {
      restartPolicy: "Never",
      securityContext: { runAsUser: USER },
      volumes: conf ? [conf] : [],
    });
    await closed.until("reader", (pod) => expect(pod.status?.phase).toBe("Succeeded"));
    expect(await closed.log("reader", "main")).toBe("blue refused\n");
    expect(await closed.events("reader")).toContainEqual(
      expect.stringMatching(/^FolderClosed: User 4711 .* may not enter \S*\/sagong-agent-\w+\./),
    );
    await closed.close();
  });

  it("runs a probe's command with the container's user and groups", async () => {
    const probe = { exec: { command: ["sh", "-c", "cat closed/token && id -u | grep 4711"] } };
    const main: Container = {
      name: "main",
      command: ["sleep", "1000"],
      volumeMounts: MOUNTS,
      readinessProbe: { ...probe, periodSeconds: 1 },
    };
    const securityContext = { runAsUser: USER, fsGroup: FS_GROUP };
    await cluster.run("probed", [main], { securityContext, volumes: VOLUMES });
    await cluster.until("probed", (pod) => expect(conditionOf(pod, "Ready")).toBe("True"));
  });
});
