/** Simulates other machines with trees of plain files. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { makeTopGroup } from "./find-cgroups.ts";

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "sagong cgroups-"));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

/** Creates files that the kernel would create for each group. */
function writeCgroupFiles(files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
}

const read = (name: string): string => readFileSync(join(root, name), "utf8");
const mountLine = (folder: string, rest: string): string =>
  `30 23 0:26 / ${join(root, folder).replaceAll(" ", String.raw`\040`)} rw,nosuid shared:9 - ${rest}\n`;

describe("makeTopGroup()", () => {
  it("creates a cgroup v2 group beside the machine's service, so that systemd can restart it", () => {
    const own = "system.slice/sagong.service/components";
    for (const group of ["", "system.slice", "system.slice/pods", own])
      writeCgroupFiles({ [`unified/${group}/cgroup.controllers`]: "cpu memory\n" });
    const facts = { mounts: mountLine("unified", "cgroup2 cgroup2 rw"), own: `0::/${own}\n` };
    const folders = [join(root, "unified/system.slice/pods")];
    expect(makeTopGroup(facts, "pods")).toMatchObject({ group: { folders } });
  });

  it("creates a cgroup v2 group below the agent's cgroup, with v2 file names and units", () => {
    const own = "unified/user.slice/agent.scope";
    writeCgroupFiles({
      "unified/cgroup.controllers": "cpuset cpu io memory pids\n",
      [`${own}/cgroup.controllers`]: "cpu memory\n",
      [`${own}/pods/cgroup.controllers`]: "cpu memory\n",
      [`${own}/pods/memory.swap.max`]: "max\n",
      [`${own}/pods/memory.oom.group`]: "0\n",
      [`${own}/pods/memory.events`]: "low 0\nmax 12\noom 1\noom_kill 2\noom_group_kill 1\n",
      [`${own}/pods/memory.current`]: "5000\n",
      [`${own}/pods/memory.stat`]: "anon 900\ninactive_file 1000\n",
      [`${own}/pods/cpu.stat`]: "usage_usec 2500000\nuser_usec 1\n",
    });
    const facts = {
      mounts: mountLine("unified", "cgroup2 cgroup2 rw,nsdelegate"),
      own: "0::/user.slice/agent.scope\n",
    };
    const found = makeTopGroup(facts, "pods");
    if ("error" in found) throw new Error(found.error);
    const { group } = found;
    expect(group.folders).toEqual([join(root, own, "pods")]);
    expect(read(`${own}/cgroup.subtree_control`)).toBe("+cpu +memory");
    expect(read(`${own}/pods/cgroup.subtree_control`)).toBe("+cpu +memory");
    group.limit({ cpuShares: 1_024, cpuMilli: 250, memoryBytes: 64_000_000 });
    const files = ["cpu.weight", "cpu.max", "memory.max", "memory.swap.max"];
    const texts = files.map((file) => read(`${own}/pods/${file}`));
    expect(texts).toEqual(["39", "25000 100000", "64000000", "0"]);
    group.limit({});
    expect(read(`${own}/pods/cpu.max`)).toBe("max 100000");
    expect([group.oomKills, group.usage]).toEqual([
      2,
      { cpuSeconds: 2.5, memoryBytes: 4_000, residentBytes: 900 },
    ]);
  });

  it("moves processes out of the root cgroup inside a container, but not on a host", () => {
    const found = (folder: string) =>
      makeTopGroup({ mounts: mountLine(folder, "cgroup2 cgroup2 rw"), own: "0::/\n" }, "pods");
    const files = { "cgroup.controllers": "cpu memory\n", "cgroup.procs": "0\n4194999\n" };
    for (const [name, text] of Object.entries(files)) writeCgroupFiles({ [`box/${name}`]: text });
    writeCgroupFiles({ "box/cgroup.type": "domain\n" });
    expect(found("box")).toMatchObject({ group: { folders: [join(root, "box/pods")] } });
    expect(read("box/init/cgroup.procs")).toBe("4194999");
    for (const [name, text] of Object.entries(files))
      writeCgroupFiles({ [`machine/${name}`]: text });
    expect(found("machine")).toMatchObject({ group: { folders: [join(root, "machine/pods")] } });
    expect(existsSync(join(root, "machine/init"))).toBe(false);
  });

  it("creates its group in every cgroup v1 hierarchy, even if a container sees only a subtree", () => {
    writeCgroupFiles({ "cpu,cpuacct/box/cpu.shares": "1024", "memory/memory.limit_in_bytes": "1" });
    const facts = {
      mounts:
        mountLine("cpu,cpuacct", "cgroup cgroup rw,cpu,cpuacct") +
        mountLine("memory", "cgroup cgroup rw,memory").replace(" / ", " /outer/box ") +
        mountLine("unified", "cgroup2 cgroup2 rw"),
      own: "5:cpu,cpuacct:/box\n4:memory:/outer/box\n0::/\n",
    };
    const found = makeTopGroup(facts, "pods");
    if ("error" in found) throw new Error(found.error);
    writeCgroupFiles({
      "memory/pods/memory.oom_control": "oom_kill_disable 0\nunder_oom 0\noom_kill 3\n",
    });
    writeCgroupFiles({ "cpu,cpuacct/box/pods/cpuacct.usage": "2500000000\n" });
    writeCgroupFiles({ "memory/pods/memory.usage_in_bytes": "7\n" });
    expect([found.group.oomKills, found.group.usage]).toEqual([
      3,
      { cpuSeconds: 2.5, memoryBytes: 7 },
    ]);
    const folders = ["cpu,cpuacct/box/pods", "memory/pods"].map((name) => join(root, name));
    expect(found.group.folders).toEqual(folders);
    expect(folders.every(existsSync)).toBe(true);
  });

  it.each([
    ["there are none", undefined, "this system has no control groups"],
    [
      "none are mounted",
      { mounts: "", own: "0::/\n" },
      "the control groups for cpu and memory are not mounted",
    ],
  ])("reports why it has no cgroups if %s", (_what, facts, error) => {
    expect(makeTopGroup(facts, "pods")).toEqual({ error });
  });
});
