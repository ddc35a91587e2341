/** The two engines that run the projects: `sagong dev`, and Podman with docker-compose. */
import { findTool } from "../support/tools.ts";
import type { TestComputer } from "./test-computer.ts";

export interface Engine {
  /** Builds the image `shell:1`, and starts what all projects need. */
  open(computer: TestComputer): Promise<void>;
  /** Defines the shell functions `compose` and `watch_files`. */
  functions(computer: TestComputer): string;
  /** Stops all containers. */
  close(computer: TestComputer): Promise<void>;
}

const sagongOf = ({ sagong }: TestComputer): string => `"${process.execPath}" "${sagong}"`;

/** The first project starts the cluster, which all others share. */
export const SAGONG_DEV: Engine = {
  open: (computer) => computer.runOrThrow(`${sagongOf(computer)} image build -t shell:1 image`),
  functions: (computer) => `
compose() { ${sagongOf(computer)} dev --data-dir="$HOME/cluster" "$@"; }
watch_files() { up; }`,
  close: (computer) => computer.runOrThrow(`${sagongOf(computer)} stop --data-dir=cluster`),
};

const PODMAN_VARIABLES = `
export CONTAINERS_CONF="$HOME/podman/containers.conf" XDG_RUNTIME_DIR="$HOME/run"
export DOCKER_HOST="unix://$HOME/run/podman.sock" DOCKER_BUILDKIT=0 BUILDAH_FORMAT=docker`;

const podmanSettings = (home: string): string => `
[containers]
default_ulimits = []
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
lock_type = "file"
tmp_dir = "${home}/run/libpod"
[network]
network_backend = "netavark"
network_config_dir = "${home}/podman/networks"
`;

/** Podman leaves the timing of health checks to systemd, which a test machine does not have. */
const RUN_HEALTH_CHECKS = `
while sleep 1; do
  for id in $(podman ps --format '{{.ID}} {{.Status}}' | awk '/health|starting/ { print $1 }'); do
    podman healthcheck run "$id" || true
  done
done`;

export const PODMAN: Engine = {
  async open(computer) {
    await computer.write("podman", new Map([["containers.conf", podmanSettings(computer.home)]]));
    await computer.runOrThrow(`${PODMAN_VARIABLES}
mkdir -p -m 700 run
# As root, Podman keeps addresses and names in this folder, regardless of its store.
[ "$(id -u)" != 0 ] || { mkdir -p /run/containers && mount -t tmpfs run /run/containers; }
podman build -q -t docker.io/library/shell:1 image
podman system service --time=0 "$DOCKER_HOST" >podman/service.log 2>&1 &
(${RUN_HEALTH_CHECKS}) >/dev/null 2>&1 &
until [ -S run/podman.sock ]; do kill -0 $! && sleep 0.1; done`);
  },
  functions: () => `${PODMAN_VARIABLES}
compose() { "${findTool("docker-compose")}" "$@"; }
watch_files() {
  (exec >watch.log 2>&1 && compose watch) &
  eventually grep -q "Watch enabled" watch.log
  cat watch.log >&2
}`,
  // The first attempt may fail to remove a container while another container uses its network.
  close: (computer) =>
    computer.runOrThrow(`${PODMAN_VARIABLES}\npodman rm -af --time=0 || podman rm -af --time=0`),
};
