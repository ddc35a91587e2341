/**
 * A machine with Podman, its own storage, and a base image for `--in`. The image is made of this
 * machine's programs, so that the build needs no network.
 */
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { findExecutable, toolFolders } from "@sagong/base/real";
import { writeShellRoot } from "@sagong/node/testing";
import { copyPrograms } from "../../support/debian-images.ts";
import { Machine } from "../../support/machines.ts";

export const BASE_IMAGE = "localhost/base";
/** Programs that busybox lacks, or has with too few flags. */
const PROGRAMS = "conmon conntrack ip iptables mount nft nsenter perl runc setfattr umount unshare";
const PLUGINS = ["bridge", "host-local", "portmap", "loopback"];

export interface PodmanMachine {
  readonly machine: Machine;
  /** Variables for all commands that use Podman. */
  readonly env: Readonly<Record<string, string>>;
  close(): Promise<void>;
}

export async function openPodmanMachine(dir: string): Promise<PodmanMachine> {
  const env = {
    CONTAINERS_STORAGE_CONF: join(dir, "storage.conf"),
    CONTAINERS_CONF: join(dir, "containers.conf"),
  };
  writeFileSync(
    env.CONTAINERS_STORAGE_CONF,
    '[storage]\ndriver = "overlay"\ngraphroot = "/var/lib/graph"\nrunroot = "/run/graph"\n',
  );
  // Podman's default limits are above those that some machines allow.
  writeFileSync(
    env.CONTAINERS_CONF,
    `[containers]
log_driver = "k8s-file"
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
[network]
network_config_dir = "/var/lib/networks"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "none"
`,
  );
  writeBaseRoot(join(dir, "base"));
  mkdirSync(join(dir, "lib/networks"), { recursive: true });
  const machine = await Machine.open("podman");
  await machine.runOrThrow(
    `mount --bind ${dir}/lib /var/lib && mount -t tmpfs run /run && mount -t tmpfs shm /dev/shm`,
  );
  // Unlike `podman import`, a build does not compress the files.
  writeFileSync(join(dir, "Containerfile"), "FROM scratch\nCOPY . /\n");
  await machine.runOrThrow(`podman build -t ${BASE_IMAGE} -f ${dir}/Containerfile ${dir}/base`, {
    env,
    timeoutMs: 240_000,
  });
  const close = async (): Promise<void> => {
    await machine.run(["podman", "rm", "--all", "--force", "--time=0"], { env });
    await machine.close();
  };
  return { machine, env, close };
}

function writeBaseRoot(folder: string): void {
  writeShellRoot(folder);
  const link = (name: string, path: string): void => {
    rmSync(join(folder, "bin", name), { force: true });
    symlinkSync(path, join(folder, "bin", name));
  };
  const paths = PROGRAMS.split(" ").map((name) => findExecutable(name, toolFolders()) ?? name);
  const plugins = PLUGINS.map((name) => `/usr/lib/cni/${name}`);
  copyPrograms(folder, [process.execPath, ...paths, ...plugins]);
  for (const path of paths) link(basename(path), path);
  const perlFolders = execFileSync("perl", ["-e", 'print "@INC"'], { encoding: "utf8" }).split(" ");
  for (const path of perlFolders.filter((one) => one.endsWith("/perl-base")))
    cpSync(path, join(folder, path), { recursive: true });
  link("node", process.execPath);
}
