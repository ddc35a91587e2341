/** Gives a test machine its quirks. Only the machine's own namespaces and one new control group change. */
import assert from "node:assert/strict";
import { basename } from "node:path";
import { realClock } from "@sagong/base/real";
import { makeTopGroup, readCgroupFacts } from "@sagong/node/testing";
import type { DrawnMachine, Quirks } from "./draw-machine.ts";
import { variablesOf } from "./prepare-machine.ts";
import type { OpenedMachine } from "./run-row.ts";
import { Shell } from "./shell.ts";

export interface QuirkyMachine {
  /** Still has the programs that the user lacks, and no limits. */
  readonly root: Shell;
  readonly user: Shell;
  /** The user's current folder. */
  readonly project: string;
  readonly temporary: string;
  /** Path of the installed package. */
  readonly installed: string;
}

const MEBIBYTE = 1024 * 1024;
/** On a busy machine, the group gets as much time as eight processes without a group. */
const CPU_SHARES = 8 * 1024;

/** Name of the folder that holds the installation, the project, the home and temporary files. */
const FOLDERS: Readonly<Record<Quirks["path"], string>> = {
  plain: "work",
  spaces: "Ada's  own work",
  brackets: "work (1) [old] {a,b}",
  korean: "바탕 화면/작업",
  // The path of a Unix socket has at most 107 bytes.
  long: "a-long-name/".repeat(20).slice(0, -1),
};

const MISSING_FILES: Readonly<Partial<Record<Quirks["missing"], string>>> = {
  cni: "/usr/lib/cni/*",
  runc: "/usr/sbin/runc /usr/bin/crun",
  slirp4netns: "/usr/bin/slirp4netns /usr/bin/pasta",
};

export async function applyQuirks(
  opened: OpenedMachine,
  { row, quirks }: DrawnMachine,
): Promise<QuirkyMachine> {
  const { folder, kit, ordinary } = opened;
  const { name, id } = ordinary ?? { name: "root", id: 0 };
  const top = `${folder}/${FOLDERS[quirks.path]}`;
  const root = await removeProgram(opened, quirks.missing);
  await root.withVariables({ TOP: top }).runOrThrow(`
    chmod 755 ${folder}
    mkdir -p "$TOP/kit" "$TOP/home" "$TOP/project" "$TOP/tmp"
    chown ${id}:${id} "$TOP/home" "$TOP/project" "$TOP/tmp"
    mount --bind ${kit} "$TOP/kit"
    ip link set eth0 mtu ${quirks.mtu}
    ${quirks.ipv6 === "off" ? "sysctl net.ipv6.conf.all.disable_ipv6=1" : ""}
    ${quirks.home === "read-only" ? 'mount --bind -o ro "$TOP/home" "$TOP/home"' : ""}`);
  await opened.outside.runOrThrow(`ip link set wan mtu ${quirks.mtu}`);
  const home = quirks.home === "absent" ? "/nonexistent" : `${top}/home`;
  const entry = quirks.home === "no-passwd" ? "" : `${name}:x:${id}:${id}::${home}:/bin/sh\n`;
  await root.runOrThrow(
    `{ cat; grep -v ^${name}: /etc/passwd; } >${folder}/passwd; mount --bind ${folder}/passwd /etc/passwd`,
    { input: entry },
  );
  const hasHome = quirks.home !== "unset" && quirks.home !== "no-passwd";
  const user = new Shell([
    ...(await limitResources(opened, quirks)),
    ...(quirks.files === "many" ? [] : ["prlimit", `--nofile=${quirks.files}`]),
    ...(ordinary?.prefix() ?? opened.machine.prefix),
    "env",
    "--ignore-environment",
    `--chdir=${top}/project`,
  ]).withVariables({
    ...variablesOf(`${top}/kit`, quirks.missing === "runc" ? { ...row, runc: "debian" } : row),
    ...(hasHome ? { HOME: home } : {}),
    // Without a locale, fish cannot search a PATH with Korean letters.
    ...(quirks.shell === "fish" ? { LANG: "C.UTF-8" } : {}),
    TMPDIR: `${top}/tmp`,
    SHELL: `/usr/bin/${quirks.shell}`,
  });
  const [project, temporary] = [`${top}/project`, `${top}/tmp`];
  return { root, user, project, temporary, installed: `${top}/kit/sagong` };
}

/** Deletes a program in an overlay. Returns a shell of root that finds the original. */
async function removeProgram(
  { root, folder }: OpenedMachine,
  missing: Quirks["missing"],
): Promise<Shell> {
  if (missing === "nothing") return root;
  await root.runOrThrow(`
    mkdir ${folder}/programs && mount -t tmpfs programs ${folder}/programs && cd ${folder}/programs
    for path in /usr/bin /usr/sbin /usr/lib/cni; do
      name=\${path##*/}
      mkdir $name $name-upper $name-work
      mount --bind $path $name
      mount -t overlay overlay -o lowerdir=$name,upperdir=$name-upper,workdir=$name-work $path
    done
    rm -f ${MISSING_FILES[missing] ?? `/usr/bin/${missing} /usr/sbin/${missing}`}`);
  return root.withVariables({ PATH: `${folder}/programs/sbin:${folder}/programs/bin` });
}

/** Returns a command prefix that enters a control group with the limits, as in a container. */
async function limitResources(
  { root, folder, onClose }: OpenedMachine,
  { memory, cpu }: Quirks,
): Promise<readonly string[]> {
  if (memory === "all" && cpu === "all") return [];
  const found = makeTopGroup(readCgroupFacts(), basename(folder));
  if ("error" in found) throw new Error(`Cannot limit the machine: ${found.error}`);
  onClose(async () => assert.ok(await found.group.end(realClock()), "the control group stays"));
  found.group.setInitialLimits({
    cpuShares: CPU_SHARES,
    ...(memory === "all" ? {} : { memoryBytes: Number(memory) * MEBIBYTE }),
    ...(cpu === "all" ? {} : { cpuMilli: Number(cpu) }),
  });
  const files = found.group.child("user").folders.map((one) => `${one}/cgroup.procs`);
  // With the machine's first process inside, the group does not count as a trace of the cluster.
  await root.runOrThrow(files.map((file) => `echo 1 >${file}`).join("\n"));
  const enter = files.map((file) => `echo $$ >${file}`).join(" && ");
  return ["sh", "-c", `${enter} && exec "$@"`, "sh"];
}
