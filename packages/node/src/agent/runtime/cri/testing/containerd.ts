/**
 * A separate containerd for a test. It has its own network, mounts, control groups and processes.
 * All of these disappear with it, no matter how the test ends. Only its socket is in the test's
 * folder.
 */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Duplex, Readable, Writable } from "node:stream";
import { delay } from "@sagong/base";
import { IS_LINUX, realClock, removeTreeSync } from "@sagong/base/real";
import type { CgroupFacts } from "../../cgroups/find-cgroups.ts";
import type { StreamDialler } from "../streaming-client.ts";
import { TEST_IMAGE, writeTestImages } from "./test-images.ts";

export interface TestContainerd {
  readonly endpoint: string;
  /** Returns a command that runs `command` in containerd's network, which its pods use. */
  readonly within: (command: readonly string[]) => readonly string[];
  readonly dialStreams: StreamDialler;
  readonly cgroups: CgroupFacts;
  /**
   * Runs a shell command among containerd's processes. If the command prints anything, rejects with
   * that output.
   */
  run(line: string): Promise<void>;
  /** Kills only the daemon. Containers keep running. */
  stopDaemon(): Promise<void>;
  startDaemon(): Promise<void>;
  close(): Promise<void>;
}

/** Maps each program to its Debian package. */
const PROGRAMS: Readonly<Record<string, string>> = {
  busybox: "busybox-static",
  containerd: "containerd",
  ip: "iproute2",
  iptables: "iptables",
  runc: "runc",
  "/usr/lib/cni/bridge": "containernetworking-plugins",
};

/**
 * Returns the missing requirements of this machine, or undefined if there are none. Throws in CI,
 * where nothing may be missing.
 */
export function findMissingContainerdRequirements(env: NodeJS.ProcessEnv): string | undefined {
  const missing = findMissingRequirement();
  if (missing === undefined) return undefined;
  if (env["CI"] === "true")
    throw new Error(`Cannot run all tests: needs ${missing}: run node scripts/install-tools.mjs`);
  return `needs ${missing}`;
}

function findMissingRequirement(): string | undefined {
  if (!IS_LINUX) return "Linux";
  if (process.getuid?.() !== 0) return "root";
  for (const [program, source] of Object.entries(PROGRAMS)) {
    if (spawnSync("sh", ["-c", `command -v ${program}`]).status !== 0) return source;
  }
  return undefined;
}

/** Starts containerd and imports `TEST_IMAGE`. */
export async function startContainerd(): Promise<TestContainerd> {
  const folder = mkdtempSync(join(tmpdir(), "sagong-containerd-"));
  const socket = join(folder, "containerd.sock");
  mkdirSync(join(folder, "net.d"));
  writeFileSync(join(folder, "config.toml"), containerdConfigText(folder));
  writeFileSync(join(folder, "net.d/10-test.conflist"), JSON.stringify(NETWORK));
  const machine = spawn("bash", ["-ec", MACHINE, folder.replaceAll("/", "")], {
    cwd: folder,
    stdio: ["pipe", "pipe", "inherit"],
  });
  const ended = once(machine, "exit");
  const close = async (): Promise<void> => {
    machine.stdin.end();
    await ended;
    removeTreeSync(folder);
  };
  const answers = machine.stdout.setEncoding("utf8");
  /** Resolves when the machine has carried out the command. */
  const sendCommand = async (word: string): Promise<void> => {
    const done = once(answers, "data");
    machine.stdin.write(`${word}\n`);
    const gone = ended.then(() => {
      throw new Error(
        `containerd's machine has ended: ${readFileSync(join(folder, "log"), "utf8")}`,
      );
    });
    await Promise.race([done, gone]);
  };
  const startDaemon = async (): Promise<void> => {
    rmSync(socket, { force: true });
    await sendCommand("start");
    // If containerd has ended, the next command to the machine reports its log.
    while (!existsSync(socket) && machine.exitCode === null) await delay(realClock(), POLL_MS);
  };
  const within = (command: readonly string[]): readonly string[] => [
    "nsenter",
    `--net=/proc/${pid}/ns/net`,
    ...command,
  ];
  let pid = 0;
  let groups: readonly string[] = [];
  try {
    // The answer names the process that holds containerd's namespaces, and its control group
    // folders.
    const [first] = (await Promise.race([once(answers, "data"), ended])) as [unknown];
    [, ...groups] = String(first).trim().split(" ");
    pid = Number.parseInt(String(first), 10);
    await writeTestImages(join(folder, "images.tar"));
    await startDaemon();
    await sendCommand("import");
  } catch (error) {
    await close();
    throw error;
  }
  return {
    endpoint: `unix://${socket}`,
    within,
    dialStreams: ({ host, port }) => {
      const [program = "", ...words] = within(["busybox", "nc", host, String(port)]);
      const child = spawn(program, words, { stdio: ["pipe", "pipe", "inherit"] });
      return Duplex.fromWeb({
        writable: Writable.toWeb(child.stdin),
        readable: Readable.toWeb(child.stdout),
      });
    },
    cgroups: { mounts: groups.map(mountLine).join("\n"), own: "" },
    run: (line) => sendCommand(`run\n${line}`),
    stopDaemon: () => sendCommand("stop"),
    startDaemon,
    close,
  };
}

/** Describes the hierarchy in this folder in the format of proc(5). */
function mountLine(folder: string): string {
  const [, , , , controller = ""] = folder.split("/");
  const isUnified = existsSync(join(folder, "cgroup.controllers"));
  return `1 1 0:1 / ${folder} rw - ${isUnified ? "cgroup2 cgroup2 rw" : `cgroup cgroup rw,${controller}`}`;
}

const POLL_MS = 10;

/** Folder of Debian's CNI plug-ins. */
const PLUGINS = "/usr/lib/cni";

/**
 * Returns containerd's configuration. Its data is in memory, because an overlay cannot be stored on
 * another overlay.
 */
function containerdConfigText(folder: string): string {
  return `
version = 2
root = "/run/containerd/root"
state = "/run/containerd/state"
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.btrfs", "io.containerd.snapshotter.v1.zfs", "io.containerd.snapshotter.v1.devmapper", "io.containerd.snapshotter.v1.aufs"]
[grpc]
  address = "${folder}/containerd.sock"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "${TEST_IMAGE}"
  restrict_oom_score_adj = true
  netns_mounts_under_state_dir = true
  stream_server_address = "127.0.0.1"
  stream_server_port = "0"
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "${PLUGINS}"
    conf_dir = "${folder}/net.d"
`;
}

const NETWORK = {
  cniVersion: "1.0.0",
  name: "test",
  plugins: [
    {
      type: "bridge",
      bridge: "cni0",
      isGateway: true,
      hairpinMode: true,
      ipam: {
        type: "host-local",
        dataDir: "/run/containerd/addresses",
        ranges: [[{ subnet: "10.244.1.0/24" }], [{ subnet: "fd00:244:1::/64" }]],
        routes: [{ dst: "0.0.0.0/0" }, { dst: "::/0" }],
      },
    },
    { type: "portmap", capabilities: { portMappings: true }, snat: true },
  ],
};

/**
 * Shell script that owns containerd's processes. It starts with control groups inside ours, so that
 * the test's limits apply. It ends when its input ends, and the kernel then ends all remaining
 * processes (pid_namespaces(7)). `$0` is the name of its groups.
 */
const MACHINE = `
trap : TERM INT # Its groups are to be removed, whoever ends it.
mapfile -t own </proc/self/cgroup
groups=()
if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
  groups=(/sys/fs/cgroup/$0)
else
  for line in "\${own[@]}"; do
    IFS=: read -r _ controller path <<<"$line"
    [ -n "$controller" ] && groups+=("/sys/fs/cgroup/\${controller#name=}\${path%/}/$0")
  done
fi
for group in "\${groups[@]}"; do
  mkdir "$group"
  if [ -e "$group/cpuset.cpus" ] && [ ! -e "$group/cgroup.controllers" ]; then
    cat "$group/../cpuset.cpus" >"$group/cpuset.cpus"; cat "$group/../cpuset.mems" >"$group/cpuset.mems"
  fi
  # As much as sixteen others: containers begin in a test's time on a busy machine, too.
  if [ -e "$group/cpu.shares" ]; then echo 16384 >"$group/cpu.shares"; fi
  if [ -e "$group/cpu.weight" ]; then echo 1600 >"$group/cpu.weight"; fi
  echo $$ >"$group/cgroup.procs"
done
unshare --net --mount --cgroup --pid --fork --kill-child --mount-proc --propagation private bash -ec '
  mount -t sysfs sysfs /sys
  if [ "$1" = 1 ]; then
    mount -t cgroup2 cgroup2 /sys/fs/cgroup
    mkdir /sys/fs/cgroup/daemon; echo 0 >/sys/fs/cgroup/daemon/cgroup.procs
    echo "+cpu +memory +pids" >/sys/fs/cgroup/cgroup.subtree_control
  else
    mount -t tmpfs -o mode=755 cgroup /sys/fs/cgroup
    for controller in cpu cpuacct cpuset memory devices freezer blkio pids; do
      mkdir /sys/fs/cgroup/$controller; mount -t cgroup -o $controller cgroup /sys/fs/cgroup/$controller
    done
    mkdir /sys/fs/cgroup/systemd; mount -t cgroup -o none,name=systemd cgroup /sys/fs/cgroup/systemd
  fi
  mount -t tmpfs tmpfs /run; mkdir -p /run/containerd /run/lock
  mount -t tmpfs tmpfs /var/lib
  ip link set lo up
  while read -r word; do
    case $word in
      start) containerd --config config.toml >>log 2>&1 & daemon=$!;;
      stop) kill -KILL $daemon; { wait $daemon; } 2>/dev/null || true;;
      run) read -r line; bash -c "$line" </dev/null >&2 || true;;
      import) ctr --address "$PWD/containerd.sock" --namespace k8s.io images import images.tar >>log 2>&1;;
    esac
    echo done
  done' machine "$([ -e /sys/fs/cgroup/cgroup.controllers ] && echo 1 || echo 0)" <&0 &
echo $! "\${groups[@]}"
while kill -0 $! 2>/dev/null; do wait $! || true; done
for group in "\${groups[@]}"; do
  echo $$ >"$group/../cgroup.procs"
  # Processes may be leaving yet.
  for _ in $(seq 100); do find "$group" -depth -type d -exec rmdir {} + 2>/dev/null && break; sleep 0.05; done
done
`;
