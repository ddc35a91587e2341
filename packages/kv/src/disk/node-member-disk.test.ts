import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { realClock } from "@sagong/base/real";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { MemberDisk } from "./member-disk.ts";
import { nodeMemberDisk } from "./node-member-disk.ts";

let root: string;
let disk: MemberDisk;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "sagong-member-disk-"));
  disk = nodeMemberDisk(join(root, "data"));
});
afterEach(() => rm(root, { recursive: true, force: true }));

describe("nodeMemberDisk().prepare()", () => {
  it("refuses a data directory that upstream etcd created", async () => {
    await mkdir(join(disk.root, "member", "wal"), { recursive: true });
    await expect(disk.prepare()).rejects.toThrow(/files of an original etcd/);
  });

  it("refuses a path that is a file", async () => {
    await writeFile(join(root, "data"), "");
    await expect(disk.prepare()).rejects.toThrow(
      `Cannot use the data directory ${disk.root}: ENOTDIR: not a directory`,
    );
  });

  it("creates missing parent directories", async () => {
    const deep = nodeMemberDisk(join(root, "a", "b"));
    await deep.prepare();
    await deep.writeIdentity("text");
    expect(await deep.readIdentity()).toBe("text");
  });

  it.runIf(process.platform === "linux")(
    "fails instead of looping if no directory can be created",
    async () => {
      await expect(nodeMemberDisk("/proc/a/b").prepare()).rejects.toThrow(
        "Cannot use the data directory /proc/a/b: ENOENT: no such file or directory, mkdir '/proc/a'",
      );
    },
  );
});

describe("nodeMemberDisk().diskSpace()", () => {
  beforeEach(async () => {
    await disk.prepare();
    await disk.writeIdentity("text");
  });

  it("returns the free disk space", async () => {
    const { freeBytes, totalBytes } = await disk.diskSpace();
    expect(freeBytes).toBeGreaterThan(0);
    expect(totalBytes).toBeGreaterThanOrEqual(freeBytes);
  });

  it("succeeds at every step while a snapshot replaces the database", async () => {
    const errors: unknown[] = [];
    const onError = (error: unknown) => void errors.push(error);
    const medium = await disk.openMedium({ clock: realClock(), onError });
    const snapshot = await medium.openSnapshot();
    const hooks = { inspect: async () => {}, beforeSwap: () => void snapshot.close() };
    const installed = medium.installSnapshot(snapshot.chunks, hooks).then(() => true);
    do await disk.diskSpace().catch(onError);
    while (!(await Promise.race([installed, setImmediate(false)])));
    await medium.close();
    expect(errors).toEqual([]);
  });

  it.each(["", "member", "member/log", "member/store"])(
    "reports the folder as gone if /%s is missing",
    async (part) => {
      await rm(join(disk.root, part), { recursive: true });
      await expect(disk.diskSpace()).rejects.toThrow(
        `the data directory ${disk.root} was removed or emptied under the running member`,
      );
    },
  );
});
