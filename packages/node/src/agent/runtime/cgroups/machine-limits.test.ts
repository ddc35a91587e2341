/** Simulates containers with trees of plain files. The drawn machines of the matrix have real groups. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { type MachineLimits, readMachineLimits } from "./machine-limits.ts";

const MACHINE = { cpus: 8, memoryBytes: 24_000 };
const UNLIMITED_V1 = "9223372036854771712";

/** The process is in the group `a/b` of each hierarchy. */
function limitsOf(version: 1 | 2, files: Readonly<Record<string, string>>): MachineLimits {
  const root = mkdtempSync(join(tmpdir(), "sagong-limits-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const hierarchies = version === 1 ? ["cpu", "memory"] : ["all"];
  const groups = hierarchies.flatMap((top) => [top, `${top}/a`, `${top}/a/b`]);
  const empty = groups.map((group) => [`${group}/cgroup.procs`, ""] as const);
  for (const [name, text] of [...empty, ...Object.entries(files)]) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), `${text}\n`);
  }
  const mounts = hierarchies.map((name) => {
    const folder = join(root, name).replaceAll(" ", String.raw`\040`);
    return `30 23 0:26 / ${folder} rw - ${version === 1 ? "cgroup" : "cgroup2"} cgroup rw,${name}\n`;
  });
  const own = version === 1 ? "2:cpu:/a/b\n1:memory:/a/b\n" : "0::/a/b\n";
  return readMachineLimits({ mounts: mounts.join(""), own }, MACHINE);
}

describe("readMachineLimits()", () => {
  it("takes the lowest limits of the own group and its parents in version 2", () => {
    const limits = limitsOf(2, {
      "all/memory.max": "512",
      "all/a/memory.max": "1024",
      "all/a/b/memory.max": "max",
      "all/cpu.max": "max 100000",
      "all/a/cpu.max": "75000 50000",
      "all/a/b/cpu.max": "400000 100000",
    });
    expect(limits).toEqual({
      memoryBytes: 512,
      memoryGroup: expect.stringMatching(/all$/),
      cpus: 1.5,
      cpuGroup: expect.stringMatching(/all.a$/),
    });
  });

  it("takes the lowest limits of the own group and its parents in version 1", () => {
    const limits = limitsOf(1, {
      "memory/a/memory.limit_in_bytes": "512",
      "memory/a/b/memory.limit_in_bytes": UNLIMITED_V1,
      "cpu/a/cpu.cfs_quota_us": "-1",
      "cpu/a/cpu.cfs_period_us": "100000",
      "cpu/a/b/cpu.cfs_quota_us": "50000",
      "cpu/a/b/cpu.cfs_period_us": "100000",
    });
    expect(limits).toMatchObject({ memoryBytes: 512, cpus: 0.5 });
  });

  it("finds the memory limit of a group that the container cannot see in version 1", () => {
    const files = {
      "memory/memory.limit_in_bytes": UNLIMITED_V1,
      "memory/memory.stat": "cache 0\nhierarchical_memory_limit 512",
    };
    expect(limitsOf(1, files)).toMatchObject({ memoryBytes: 512 });
  });

  it("returns the machine's figures if the limits are higher", () => {
    const files = { "all/memory.max": "48000", "all/cpu.max": "1600000 100000" };
    expect(limitsOf(2, files)).toEqual(MACHINE);
  });
});
