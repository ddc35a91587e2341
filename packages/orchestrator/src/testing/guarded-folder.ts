/**
 * A folder that is deleted when this process exits or calls `remove()`. Pods and store members whose root
 * is in the folder are killed too. A separate process does the cleanup, because a test process may be
 * killed with a signal that it cannot handle. That guard waits on a pipe that only this process
 * holds open, and the kernel closes the pipe when this process exits.
 */
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { resolve } from "node:path";
import { IS_WINDOWS, REMOVE_TREE_NODE, REMOVE_TREE_SHELL } from "@sagong/base/real";

export interface SelfCleaningFolder {
  readonly path: string;
  /** Resolves when the folder and its processes are gone. */
  remove(): Promise<void>;
}

/**
 * The guard's script. Finds pods' host processes and their children by the root folder in their
 * environment. A process may have cleared its environment, so the process groups and descendants of
 * the found ones count too. Finds containers that run from images by their control groups. On
 * systems without /proc (macOS), finds members and each container's parent shell by their command
 * lines, and kills their process groups. The script kills twice, because a process may have been just starting.
 */
const GUARD = `${REMOVE_TREE_SHELL}
trap '' HUP INT TERM
read -r _
groups() {
  cat "$1"/*/runtime/groups "$1"/*/runtime/oci/groups 2>/dev/null
}
with_family() {
  while read -r pid; do
    echo "$pid -$pid"
    for child in $(cat /proc/"$pid"/task/*/children 2>/dev/null); do echo "$child" | with_family; done
  done
}
processes() {
  if [ -e /proc/self/environ ]; then
    # A newline in the path would split the pattern, and its first part would match other folders.
    mark=$(printf 'SAGONG_ROOT=%s/' "$1" | tr '\\n' '?')
    for file in $(grep -lsF "/\${1##*/}/" /proc/[0-9]*/environ); do
      tr '\\n\\0' '?\\n' <"$file" | grep -qF "$mark" && echo "$file"
    done | sed 's|[^0-9]||g' | with_family
    groups "$1" | while read -r group; do
      find "$group" -name cgroup.procs -exec cat {} + 2>/dev/null
    done
  else
    ps -axww -o pgid= -o command= | grep -F -e " sagong-container " -e " --initial-cluster=" | grep -F "/\${1##*/}/" |
      grep -vF "grep -F" | sed 's|^ *\\([0-9]*\\) .*|-\\1|'
  fi
}
for _ in 1 2; do
  for _ in 1 2 3 4 5 6 7 8 9; do
    found=$(processes "$1")
    [ -n "$found" ] || break
    kill -KILL $found 2>/dev/null
  done
  # Control groups of its pods: a folder a line, which nothing is in any more.
  groups "$1" | while read -r group; do
    find "$group" -depth -type d -exec rmdir {} \\; 2>/dev/null
  done
  # What is mounted in it is memory, or somebody else's.
  [ -d "$1" ] || break
  each_mount "$1" umount -l
  remove_tree "$1"
done
`;

/** The guard of a system without a shell, where no pods run. */
const NODE_GUARD = `${REMOVE_TREE_NODE}
for (const signal of ["SIGHUP", "SIGINT", "SIGTERM"]) process.on(signal, () => {});
process.stdin.resume().on("close", () => removeTree(process.argv[1]));
`;
const SHELL = "/bin/sh";

/**
 * Creates the folder. `env` must contain the PATH with the shell's tools. Rejects if the guard or
 * the folder cannot be created.
 */
export async function openSelfCleaningFolder(env: {
  readonly PATH?: string | undefined;
}): Promise<SelfCleaningFolder> {
  const path = resolve(tmpdir(), `sagong-${randomUUID()}`);
  const hasShell = !IS_WINDOWS && existsSync(SHELL);
  const program = hasShell ? SHELL : process.execPath;
  const script = hasShell ? ["-c", GUARD, "sagong-guard"] : ["--eval", NODE_GUARD];
  // Separate session: Ctrl-C in the terminal and the end of our process group do not reach the guard.
  const guard = spawn(program, [...script, path], {
    cwd: tmpdir(), // Windows cannot remove a process's working folder, which may be the user's.
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
    env: { PATH: env.PATH },
  });
  await once(guard, "spawn");
  guard.unref();
  const gone = once(guard, "exit");
  // Created after the guard, so that the folder never exists without a process that deletes it. The
  // mode lets pods of other users reach their own folders.
  mkdirSync(path, { mode: 0o711 });
  return {
    path,
    remove: async () => {
      guard.ref();
      guard.stdin.end();
      await gone;
      if (!existsSync(path)) return;
      // The guard was killed. Imported late: a store's tests load nothing of Kubernetes.
      const { removeMountedFolder } = await import("@sagong/node/runtime");
      await removeMountedFolder(path);
    },
  };
}
