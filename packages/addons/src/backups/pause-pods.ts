/**
 * Pauses all processes of pods. A shell does it, and lets them continue when its input ends. So the
 * pods also continue if the agent is killed.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { glob } from "node:fs/promises";
import { basename } from "node:path";
import type { Pod } from "@sagong/api/gen/core-v1";
import { findDescendants, findWrappers, readProc } from "@sagong/node/for-add-ons";
import { usesCgroupV2 } from "@sagong/node/runtime";
import type { HookDependencies } from "./run-hook.ts";

/** An argument is the freezer of a control group in version 2 or 1, or else a process group. */
const PAUSE = `apply() {
  v2=$1 v1=$2 signal=$3; shift 3
  for target; do case $target in
    */cgroup.freeze) echo $v2 >"$target";;
    */freezer.state) echo $v1 >"$target";;
    *) kill -s $signal -- "-$target";;
  esac; done
}
trap '' HUP INT PIPE TERM
apply 1 FROZEN STOP "$@"; echo; read -r end; apply 0 THAWED CONT "$@"`;

/** Returns undefined if no process can be paused. The caller must check that the writes have ended. */
export async function pausePods(
  pods: readonly Pod[],
  runtime: HookDependencies["runtime"],
): Promise<AsyncDisposable | undefined> {
  const targets = (await Promise.all(pods.map((pod) => findTargets(pod, runtime)))).flat();
  if (targets.length === 0) return undefined;
  const shell = spawn("/bin/sh", ["-c", PAUSE, "sagong-pause", ...targets], {
    detached: true,
    stdio: ["pipe", "pipe", "ignore"],
  });
  const ended = once(shell, "exit");
  await Promise.race([once(shell.stdout, "data"), ended]);
  return {
    [Symbol.asyncDispose]: async () => {
      shell.stdin.destroy();
      await ended;
    },
  };
}

async function findTargets(
  { metadata: { uid = "" } }: Pod,
  runtime: HookDependencies["runtime"],
): Promise<readonly string[]> {
  // All runtimes name a pod's group as the kubelet does. systemd writes `_` for `-`.
  const group = `*pod${uid.replaceAll("-", "[-_]")}{,.slice}`;
  const pattern = usesCgroupV2()
    ? `**/${group}/cgroup.freeze`
    : `freezer/**/${group}/freezer.state`;
  const freezers: string[] = [];
  for await (const file of glob(`/sys/fs/cgroup/${pattern}`)) freezers.push(file);
  if (freezers.length > 0) return freezers;
  // Host processes have no freezer without root, or with version 1.
  const sandbox = (await runtime.listPodSandboxes()).find(({ config }) => config.uid === uid);
  const containers = (await runtime.listContainers()).filter(
    (one) => one.sandboxId === sandbox?.id,
  );
  const groups = [...findWrappers()]
    .filter(([, folder]) => containers.some(({ id }) => id === basename(folder)))
    .flatMap(([pid]) => findDescendants(pid))
    .flatMap((pid) => /.*\) \S \d+ ([1-9]\d+) /s.exec(readProc(`${pid}/stat`))?.[1] ?? []);
  return [...new Set(groups)];
}
