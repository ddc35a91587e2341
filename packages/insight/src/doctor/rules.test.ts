/** Tests for machines that test/machines/doctor.test.ts cannot really create. */
import { findRootlessProblems } from "@sagong/node/runtime";
import { describe, expect, it } from "vitest";
import { diagnoseClock } from "./clock.ts";
import { diagnoseCluster, diagnoseFolder, diagnosePodCheck } from "./cluster.ts";
import { type ContainerFacts, diagnoseContainers } from "./containers.ts";
import { diagnoseDisk } from "./disk.ts";
import type { Finding } from "./finding.ts";
import type { DoctorTarget, MachineFacts } from "./machine-facts.ts";
import { diagnoseFirewall, diagnosePodNetwork } from "./network.ts";
import { diagnoseDns, diagnoseRegistry } from "./outside.ts";

const install = (packages: string): string => `sudo apt-get install ${packages}`;
const USER: MachineFacts = {
  isLinux: true,
  isRoot: false,
  mayMount: false,
  hasUnshare: true,
  obstacles: [],
  install,
};
const TARGET: DoctorTarget = {
  dataDir: "/data",
  network: "pods",
  runtime: { kind: "auto" },
  portOffset: 0,
  members: 1,
  nodes: 1,
  exists: true,
};
const CONTAINERS: ContainerFacts = {
  runc: { path: "/usr/sbin/runc", version: "1.3.3" },
  hasMonitor: true,
  hasOwnUsers: false,
  groups: { isMounted: true, isUnified: true, readOnly: [], obstacle: undefined },
  dataDir: "/data",
  folder: "/data",
};

/** The level and fix of each finding that has a fix. */
function levelsAndFixes(findings: Finding | readonly Finding[] | undefined): readonly string[] {
  return [findings ?? []].flat().flatMap((one) => ("fix" in one ? `${one.level}: ${one.fix}` : []));
}

describe("diagnoseContainers()", () => {
  it("names Ubuntu's AppArmor rule once", () => {
    const obstacles = findRootlessProblems({
      has: () => true,
      setting: (name) => (name.includes("apparmor") ? "1" : undefined),
      refuses: "namespace",
      isPastaConfined: () => false,
      tun: "usable",
      hasManyIds: false,
      install,
    });
    const ubuntu = { ...USER, obstacles };
    const findings = [
      ...diagnoseContainers(CONTAINERS, ubuntu),
      ...diagnosePodNetwork({ obstacles }, ubuntu),
    ];
    expect(levelsAndFixes(findings)).toEqual([
      "problem: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0",
    ]);
  });

  it.each<[Partial<ContainerFacts>, string]>([
    [{ overlay: "missing" }, "problem: sudo modprobe overlay"],
    [
      { runc: { path: "/usr/sbin/runc", error: "no libseccomp" } },
      "problem: sudo apt-get install --reinstall runc",
    ],
    [{ hasMonitor: false }, "problem: sudo apt-get install perl"],
    [
      { groups: { ...CONTAINERS.groups, obstacle: "forbidden" } },
      "warning: systemd-run --user --scope -p Delegate=yes sagong start --data-dir /data",
    ],
  ])("suggests a fix for %j", (facts, expected) => {
    expect(levelsAndFixes(diagnoseContainers({ ...CONTAINERS, ...facts }, USER))).toEqual([
      expected,
    ]);
  });
});

it("diagnoseContainers() does not send a user to root for control groups of version 1", () => {
  const groups = { ...CONTAINERS.groups, isUnified: false, obstacle: "forbidden" };
  expect(diagnoseContainers({ ...CONTAINERS, groups }, USER).at(-1)).toEqual({
    check: "control-groups",
    level: "warning",
    message: expect.stringContaining("need control groups of version 2"),
  });
});

it("diagnosePodNetwork() gives only a warning if pods cannot reach other machines", () => {
  const obstacles = [{ blocks: "outside", cause: "no tun", fix: "modprobe tun" }] as const;
  expect(levelsAndFixes(diagnosePodNetwork({ obstacles }, USER))).toEqual([
    "warning: modprobe tun",
  ]);
});

it("diagnoseFirewall() prefers the result of the pod check to its analysis of the firewall rules", () => {
  const levels = (isOpenedByNode: boolean): readonly unknown[] =>
    [undefined, true, false].map(
      (podsWork) =>
        diagnoseFirewall({ blocks: [{ cause: "", fix: "", isOpenedByNode }] }, podsWork)[0]?.level,
    );
  expect(levels(false)).toEqual(["problem", "warning", "problem"]);
  expect(levels(true)).toEqual(["ok", "ok", "problem"]);
});

it("diagnoseDns() gives only a warning if another server answers or DNS is not needed", () => {
  const dead = { host: "127.0.0.53", error: "ESERVFAIL" };
  const judge = (isNeeded: boolean, ...others: { host: string }[]): readonly string[] =>
    levelsAndFixes(
      diagnoseDns({ name: "example.com", servers: [dead, ...others], isNeeded }, USER),
    );
  expect(judge(true)).toEqual(["problem: sudo systemctl restart systemd-resolved"]);
  expect(judge(false)).toEqual(["warning: sudo systemctl restart systemd-resolved"]);
  expect(judge(true, { host: "192.0.2.1" })).toEqual([
    expect.stringMatching(/^warning: sudo sed .*127\\\.0\\\.0\\\.53/),
  ]);
});

it("diagnoseRegistry() gives only a warning if a mirror answers", () => {
  const own = { host: "r.example", outcome: "failed", error: "wrong version number" } as const;
  const mirror = { host: "m.example", outcome: "answered", aheadMs: 0 } as const;
  const registry = { name: "r.example", isChosen: true };
  const fix = "sagong start --insecure-registry r.example";
  expect(levelsAndFixes(diagnoseRegistry({ ...registry, endpoints: [own] }, USER))).toEqual([
    `problem: ${fix}`,
  ]);
  expect(levelsAndFixes(diagnoseRegistry({ ...registry, endpoints: [mirror, own] }, USER))).toEqual(
    [`warning: ${fix}`],
  );
});

it("diagnoseClock() blames the certificates if a registry confirms that the clock is correct", () => {
  const early = { name: "ca", isAuthority: true, startMs: 2_000, endMs: 3_000 };
  const judge = (aheadMs: number, ...certificates: (typeof early)[]): readonly string[] =>
    levelsAndFixes(
      diagnoseClock(
        { nowMs: 1_000, certificates, registry: { host: "r", aheadMs } },
        { target: TARGET, machine: USER },
      ),
    );
  expect(judge(0, early)).toEqual(["problem: sagong start --data-dir /data"]);
  expect(judge(-600_000, early)).toEqual(["problem: sudo timedatectl set-ntp true"]);
  expect(judge(600_000)).toEqual(["warning: sudo timedatectl set-ntp true"]);
  expect(judge(0)).toEqual([]);
});

it("diagnoseDisk() reports a disk that has free space but cannot create files", () => {
  const disk = {
    folder: "/a/b",
    mountPoint: "/a",
    freeBytes: 2 ** 40,
    totalBytes: 2 ** 41,
    hasInodes: true,
    access: "writable",
  } as const;
  expect(levelsAndFixes(diagnoseDisk(disk, USER))).toEqual([]);
  expect(levelsAndFixes(diagnoseDisk({ ...disk, hasInodes: false }, USER))).toEqual([
    expect.stringContaining("problem: du -x --inodes"),
  ]);
  expect(levelsAndFixes(diagnoseDisk({ ...disk, access: "read-only" }, USER))).toEqual([
    "problem: sudo mount -o remount,rw /a",
  ]);
});

describe("the rules for a cluster", () => {
  it("ask for root if the folder belongs to another user", () => {
    const unreadable = { error: "EACCES", isForbidden: true };
    expect(levelsAndFixes(diagnoseFolder({ ...TARGET, unreadable }))).toEqual([
      "skipped: sudo sagong doctor --data-dir /data",
    ]);
  });

  it("report a node that is not ready", () => {
    const states = [{ kind: "node", name: "b", fault: "it is gone" }] as const;
    expect(diagnoseCluster({ states, checks: [], unchecked: 0 }, TARGET)).toMatchObject([
      { level: "problem", message: "The node b is not ready: it is gone" },
    ]);
  });

  it("suggest a different fix for a remote node, and skip nodes that run an older version", () => {
    const steps = [{ name: "pod", outcome: "failed", message: "no answer" }] as const;
    const result = { steps, causes: [{ cause: "A rule", fix: "there" }] };
    const [other, here] = [
      { node: "b", isOwn: false },
      { isRoot: true, fix: "here" },
    ];
    expect(levelsAndFixes(diagnosePodCheck({ ...other, result }, here))).toEqual([
      "problem: there",
    ]);
    expect(diagnosePodCheck({ ...other, error: "404" }, here)).toMatchObject([
      { level: "skipped" },
    ]);
  });
});
