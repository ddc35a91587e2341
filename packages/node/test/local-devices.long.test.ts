/** Local volumes on block devices and behind links. The devices are loop devices over temporary files. */
import { execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PERSISTENT_VOLUME_CLAIMS, PERSISTENT_VOLUMES } from "@sagong/api";
import {
  type AgentCluster,
  eventually,
  FOREVER,
  openAgentCluster,
  type PodSpecParts,
  PROCESS_TEST_TIMEOUT_MS,
  shellContainer,
  statusOf,
} from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { mayMount, unmountBelow } from "../src/agent/runtime/mounts.ts";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

const DEVICE_BYTES = 16 * 1024 * 1024;
const volumeMounts = [{ name: "data", mountPath: "/data" }];
const hasLoopDevices = mayMount() && existsSync("/dev/loop-control");

let cluster: AgentCluster;
let dir: string;
const devices: string[] = [];

/** Creates a device that starts with `content`, and returns its path. */
function createDevice(name: string, content = Buffer.alloc(0)): string {
  const file = join(dir, name);
  writeFileSync(file, content);
  truncateSync(file, DEVICE_BYTES);
  const path = execFileSync("losetup", ["--find", "--show", file], { encoding: "utf8" }).trim();
  devices.push(path);
  return path;
}

function createFolder(name: string): string {
  mkdirSync(join(dir, name));
  return join(dir, name);
}

/** Creates a local volume and its claim, and returns the volume's path. */
async function createClaim(name: string, path = createDevice(name)): Promise<string> {
  const common = { accessModes: ["ReadWriteOnce"], storageClassName: "" };
  const size = { storage: String(DEVICE_BYTES) };
  const { metadata } = await cluster.client.create(PERSISTENT_VOLUME_CLAIMS, {
    metadata: { namespace: "default", name },
    spec: { ...common, volumeName: name, resources: { requests: size } },
  });
  const matchExpressions = [{ key: "kubernetes.io/hostname", operator: "Exists" }];
  await cluster.client.create(PERSISTENT_VOLUMES, {
    metadata: { name },
    spec: {
      ...common,
      capacity: size,
      local: { path },
      claimRef: { namespace: "default", name, uid: metadata.uid },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
  });
  return path;
}

function using(claimName: string, readOnly = false): PodSpecParts {
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName, readOnly } }];
  return { volumes, terminationGracePeriodSeconds: 0 };
}

async function runForOutput(name: string, script: string, spec: PodSpecParts): Promise<string> {
  const main = shellContainer("main", script, { volumeMounts });
  await cluster.run(name, [main], { ...spec, restartPolicy: "Never" });
  await cluster.until(name, (pod) => expect(pod.status?.phase).toMatch(/Succeeded|Failed/));
  return (await cluster.log(name, "main")).trimEnd();
}

async function expectRefusal(name: string, spec: PodSpecParts, message: string): Promise<void> {
  await cluster.run(name, [shellContainer("main", "true", { volumeMounts })], spec);
  await cluster.until(name, (pod) =>
    expect(statusOf(pod, "main").state?.waiting?.message).toContain(message),
  );
  await cluster.remove(name, 0);
}

describe.skipIf(!hasLoopDevices)("a local volume (skipped: needs loop devices)", () => {
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), "sagong-devices-"));
    cluster = await openAgentCluster({ podCidr: "127.141.0.0/16" });
  });
  afterAll(async () => {
    await cluster.close();
    for (const device of devices) execFileSync("losetup", ["--detach", device]);
    rmSync(dir, { recursive: true, force: true });
  });

  it("is formatted once, shared by pods, and unmounted with the last pod", async () => {
    const device = await createClaim("shared");
    const spec = { ...using("shared"), securityContext: { fsGroup: 4713 } };
    const scripts = ["one", "two"].map((name) =>
      runForOutput(name, `echo ${name} > data/${name}; stat -L -c %g data`, spec),
    );
    expect(await Promise.all(scripts)).toEqual(["4713", "4713"]);
    const read = await runForOutput("reader", "cat data/one data/two", using("shared", true));
    expect(read).toBe("one\ntwo");
    const mounts = (): string => readFileSync("/proc/self/mountinfo", "utf8");
    expect(mounts()).toContain(`ext4 ${device} `);
    for (const name of ["one", "two", "reader"]) await cluster.remove(name, 0);
    await eventually(() => expect(mounts()).not.toContain(`ext4 ${device} `));
  });

  it.each([
    ["device", createDevice],
    ["folder", createFolder],
  ])(
    "gets the fsGroup through a link to its %s, but follows no link inside",
    async (kind, create) => {
      const name = `linked-${kind}`;
      const outside = createFolder(`${name}-outside`);
      const link = join(dir, `${name}-link`);
      symlinkSync(create(name), link);
      await createClaim(name, link);
      const script = `touch data/file; ln -s '${outside}' data/outside; readlink data/outside`;
      expect(await runForOutput(name, script, using(name))).toBe(outside);
      await cluster.remove(name, 0);
      const spec = { ...using(name), securityContext: { fsGroup: 4713 } };
      expect(await runForOutput(name, "stat -L -c %g data data/file", spec)).toBe("4713\n4713");
      expect(statSync(outside).gid).not.toBe(4713);
      await cluster.remove(name, 0);
    },
  );

  it("is mounted again with its data after the mount was lost, as in a reboot", async () => {
    await createClaim("kept");
    const go = join(cluster.dataDir, "go-on");
    const first = `echo kept > data/file; touch ${go}.written; until [ -e ${go} ]; do sleep 0.02; done`;
    const script = `if [ -e ${go} ]; then cat data/file; ${FOREVER}; else ${first}; fi`;
    const main = shellContainer("main", script, { volumeMounts });
    const { metadata } = await cluster.run("kept", [main], using("kept"));
    await eventually(() => expect(existsSync(`${go}.written`)).toBe(true));
    const link = join(cluster.dataDir, "pods", metadata.uid ?? "", "volumes/data");
    await unmountBelow(realpathSync(link));
    writeFileSync(go, "");
    await cluster.until("kept", (pod) => expect(statusOf(pod, "main").restartCount).toBe(1));
    await eventually(async () => expect(await cluster.log("kept", "main")).toBe("kept\n"));
    await cluster.remove("kept", 0);
  });

  it("gives its new size to its claim if the volume is a mounted folder", async () => {
    const key = { namespace: "default", name: "grown" };
    await createClaim("grown", dir);
    const { client } = cluster;
    const status = { phase: "Bound", capacity: { storage: "16Mi" } };
    const options = { type: "merge", subresource: "status" } as const;
    await client.patch(PERSISTENT_VOLUME_CLAIMS, key, { status }, options);
    const spec = { capacity: { storage: "32Mi" } };
    await client.patch(PERSISTENT_VOLUMES, { name: "grown" }, { spec }, { type: "merge" });
    // Each restart of the container updates the pod's volumes.
    await cluster.run("grown", [shellContainer("main", "true", { volumeMounts })], using("grown"));
    await eventually(async () => {
      const claim = await client.get(PERSISTENT_VOLUME_CLAIMS, key);
      expect(claim.status?.capacity).toEqual({ storage: "32Mi" });
    });
    await cluster.remove("grown", 0);
  });

  it("is not formatted for a read-only claim", async () => {
    const device = await createClaim("blank");
    await expectRefusal("blank", using("blank", true), "a read-only volume is not formatted");
    expect(readFileSync(device).equals(Buffer.alloc(DEVICE_BYTES))).toBe(true);
  });

  it("is not formatted if it has partitions", async () => {
    // A master boot record with one Linux partition of 2048 sectors.
    const record = Buffer.alloc(512);
    record.write("00000000830000000008000000080000", 446, "hex");
    record.write("55aa", 510, "hex");
    const device = await createClaim("parted", createDevice("parted", record));
    const before = readFileSync(device);
    await expectRefusal("parted", using("parted"), `cannot mount device "${device}"`);
    expect(readFileSync(device).equals(before)).toBe(true);
  });
});
