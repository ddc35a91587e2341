/** Finds what a cluster has left behind on an otherwise idle machine. */
import assert from "node:assert/strict";
import { existsSync, readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname } from "node:path";
import type { Shell } from "./shell.ts";

/** Kind of trace → the command line that lists them, one per line. */
const LISTS = {
  // Zombies and the kernel's threads have no memory. The listing itself is in the shell's session.
  process: `ps -ewwo pid=,sid=,vsz=,args= |
    awk -v own=$$ -v parent=$PPID '$2 != own && $1 != parent && $3 > 0 { $2 = $3 = ""; print }'`,
  // The folder of network namespaces stays mounted, as after `ip netns add`, because other programs
  // share it.
  mount: "findmnt --raw --noheadings --output TARGET,FSTYPE | grep -vx '/run/netns tmpfs'",
  link: "ip -oneline link | cut -d ' ' -f 2",
  address: "ip -oneline address show scope global | awk '{ print $2, $4 }'",
  route: "ip -4 route show table all; ip -6 route",
  // iptables rules appear among the nftables rules, but may leave empty system tables behind.
  "firewall table": "nft list tables | grep -Ev '^table ip6? (filter|nat)$' || true",
  "firewall rule": "for tool in iptables ip6tables; do $tool -S; $tool -t nat -S; done",
} as const;

/** Lines such as `link: eth0`. */
export type Traces = readonly string[];

export async function readLeftovers(root: Shell): Promise<Traces> {
  const lists = Object.entries(LISTS).map(
    ([kind, line]) => `lines=$(${line}); echo "$lines" | sed -n 's/^ *\\(.\\)/${kind}: \\1/p'`,
  );
  const script = lists.join("\n");
  return (
    await root.withVariables({ SCRIPT: script }).runOrThrow('exec setsid --wait sh -ec "$SCRIPT"')
  ).split("\n");
}

/**
 * Throws if the machine has traces that it did not have `before`, or if an earlier trace is gone.
 * Processes and other tests' mounts are allowed to be gone.
 */
export async function assertNoNewLeftovers(root: Shell, before: Traces): Promise<void> {
  const now = await readLeftovers(root);
  const left = now.filter((line) => !before.includes(line));
  // A test machine starts with copies of other tests' mounts. Those mounts disappear when their
  // tests end.
  const mayEnd = (line: string): boolean =>
    line.startsWith("process:") || line.startsWith(`mount: ${tmpdir()}/sagong-`);
  const lost = before.filter((line) => !now.includes(line) && !mayEnd(line));
  assert.deepEqual({ left, lost }, { left: [], lost: [] });
}

/**
 * Returns the folders of the cgroups that the machine's processes use, with their parent groups.
 * Listing all groups would include other tests' groups, because a test machine shares its cgroups
 * with the real machine.
 */
export async function groupsInUse(root: Shell): Promise<ReadonlySet<string>> {
  // A process may end before its file is read.
  const lines = await root.runOrThrow(
    "cat /proc/[0-9]*/cgroup 2>/dev/null | cut -d : -f 3- | sort -u",
  );
  // Slices belong to systemd, which keeps them.
  const paths = lines
    .split("\n")
    .flatMap(withParents)
    .filter((path) => !path.endsWith(".slice"));
  const top = "/sys/fs/cgroup";
  const isUnified = existsSync(`${top}/cgroup.controllers`);
  const hierarchies = isUnified ? [top] : readdirSync(top).map((name) => `${top}/${name}`);
  const folders = hierarchies.flatMap((hierarchy) => paths.map((path) => `${hierarchy}${path}`));
  return new Set(folders.filter((folder) => existsSync(folder)));
}

function withParents(path: string): readonly string[] {
  return path.startsWith("/") && path !== "/" ? [path, ...withParents(dirname(path))] : [];
}
