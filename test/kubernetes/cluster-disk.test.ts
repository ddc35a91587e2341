/**
 * Disk problems under `sagong start`, with and without `--single`: the disk fills up slowly or at
 * once, the disk is read-only, or somebody removes the folder. The user sees a clear message, each
 * refused request names the cause, and everything continues when there is space again.
 */
import { spawnSync } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { LocalCluster } from "../support/local-cluster.ts";
import { emptyDisk, fillDisk, mountSmallDisk, unmountDisk } from "../support/small-disk.ts";
import { findTool } from "../support/tools.ts";
import { retryUntil } from "../support/until.ts";

const hasTools = findTool("kubectl") !== undefined && findTool("etcdctl") !== undefined;
const LIMIT_MS = 60_000;
const PORT_OFFSET = 4_000;
const MEBIBYTE = 1024 * 1024;

let cluster: LocalCluster | undefined;

afterEach(async () => {
  await cluster?.interrupt();
  if (cluster) unmountDisk(cluster.dataDir);
  await cluster?.stop();
  cluster = undefined;
});

describe.skipIf(!hasTools)("the disk of sagong start", () => {
  it.for([[[]], [["--single"]]])(
    "%j: reports that it is full, rejects writes, and recovers automatically",
    async ([args], { skip }) => {
      cluster = new LocalCluster(PORT_OFFSET, args);
      skip(!mountSmallDisk(cluster.dataDir), "skipped: needs root");
      await cluster.start();
      const { kubectl, etcdctl } = clients(cluster);
      expect((await etcdctl(["put", "a", "b"])).stdout).toBe("OK\n");
      // Leaves space for writes that members still make: acknowledged data, leases, deletions.
      fillDisk(cluster.dataDir, 8 * MEBIBYTE);
      await waitForOutput(
        /is nearly full \(\d MiB free\): the store refuses writes, but reads still work/,
      );
      expect(await kubectl(["create", "configmap", "refused"])).toMatchObject({
        code: 1,
        stderr: expect.stringContaining("the store refuses writes: its disk is full"),
      });
      expect((await etcdctl(["put", "a", "c"])).stderr).toContain("database space exceeded");
      expect((await etcdctl(["get", "a", "--print-value-only"])).stdout).toBe("b\n");
      expect((await kubectl(["get", "namespaces"])).code).toBe(0);

      const { dataDir } = cluster;
      // Members survive a full disk, so one is killed to see the supervisor wait for space.
      const member = args?.length === 0 ? cluster.memberPid(0) : undefined;
      // The disk is filled again after the members have released their ballast.
      await retryUntil("even a deletion is refused", LIMIT_MS, async () => {
        fillDisk(dataDir, 0);
        expect((await etcdctl(["del", "missing"])).code).toBe(1);
      });
      if (member !== undefined) {
        spawnSync("kill", ["-9", `${member}`]);
        await waitForOutput(/store-\d ended.* as soon as this is resolved: the disk/);
      }
      emptyDisk(cluster.dataDir);
      await waitForOutput(
        /There is enough disk space again \(\d+ MiB free\): the store accepts writes/,
      );
      await retryUntil("all is taken again", LIMIT_MS, async () => {
        expect((await etcdctl(["put", "a", "d"])).stdout).toBe("OK\n");
        expect((await kubectl(["create", "configmap", "taken"])).stderr).toMatch(/^$|exists/);
      });
      fillDisk(dataDir, 0);
      expect(await cluster.interrupt()).toBe(0);
      expect(cluster.said).toContain("Stopping");
      expect(cluster.leftovers()).toEqual([]);
    },
  );

  it.each([[[]], [["--single"]]])(
    "%j: exits with a clear error when the folder is removed",
    async (args) => {
      cluster = new LocalCluster(PORT_OFFSET, args);
      await cluster.start();
      rmSync(cluster.dataDir, { recursive: true });
      expect(await cluster.exited).toBe(1);
      expect(cluster.said).toContain(`stopped because the data in ${cluster.dataDir} was deleted`);
      expect(cluster.said).not.toMatch(/^\s+at /m);
      expect(cluster.leftovers()).toEqual([]);
    },
  );

  it("suggests a fix when a member's folder is lost, and the fix restores everything", async () => {
    cluster = new LocalCluster(PORT_OFFSET, ["--single"]);
    await cluster.start();
    expect((await cluster.etcdctl(["put", "a", "b"])).stdout).toBe("OK\n");
    rmSync(join(cluster.dataDir, "store-2"), { recursive: true });
    await waitForOutput(/store-2 stopped because .*start once with --refill-members/);
    expect((await cluster.etcdctl(["put", "a", "c"])).stdout).toBe("OK\n");
    await cluster.interrupt();
    await expect(cluster.start()).rejects.toThrow(
      /sagong start: Cannot start the cluster: the data of store-2 in .* is missing: .*--refill-members/,
    );
    await cluster.start(["--refill-members"]);
    const env = { ETCDCTL_ENDPOINTS: cluster.endpoints[1] ?? "" };
    await retryUntil("store-2 has all", LIMIT_MS, async () => {
      const own = await cluster?.etcdctl(["get", "a", "--print-value-only", "--consistency=s"], {
        env,
      });
      expect(own?.stdout).toBe("c\n");
    });
  });

  it("is rejected with a clear error if it is read-only", async ({ skip }) => {
    cluster = new LocalCluster(PORT_OFFSET, ["--single"]);
    skip(!mountSmallDisk(cluster.dataDir, "ro"), "skipped: needs root");
    await expect(cluster.start()).rejects.toThrow(
      `sagong start: Cannot write to ${cluster.dataDir}: it is read-only; make it writable, or choose another folder`,
    );
  });
});

function clients(of: LocalCluster) {
  return {
    kubectl: (args: readonly string[]) => of.kubectl(args),
    etcdctl: (args: readonly string[]) => of.etcdctl(args),
  };
}

async function waitForOutput(sentence: RegExp): Promise<void> {
  await retryUntil(`it says ${String(sentence)}`, LIMIT_MS, async () => {
    expect(cluster?.said).toMatch(sentence);
  });
}
