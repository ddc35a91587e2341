// @ts-check
/**
 * A machine for kubeadm: containerd and a kubelet, with their own network, mounts, processes, host
 * name and cgroups. The caller must have a network, mounts and processes of its own, too.
 *
 * The machine has no default route. It sees the host's files and kernel settings read-only, and
 * writes only to its folder.
 */
import { execFile, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { promisify } from "node:util";

export const PAUSE_IMAGE = "localhost/kubernetes/pause:1";
const OUTPUT_BYTES_MAX = 256 * 1024 * 1024;
/** The weight of four processes. By default, the whole control plane would weigh as much as one. */
const CPU_SHARES = 4 * 1024;
const CONTROLLERS = "cpu cpuacct cpuset memory devices freezer blkio pids name=systemd";

const ENTER_CGROUPS = `
for line in $(cat /proc/self/cgroup); do
  controller=$(echo $line | cut -d: -f2)
  case " ${CONTROLLERS} " in *" $controller "*) ;; *) continue ;; esac
  group=/sys/fs/cgroup/\${controller#name=}\${line#*:*:}/$CGROUP
  mkdir $group
  if [ $controller = cpuset ]; then for file in cpus mems; do cat $group/../cpuset.$file > $group/cpuset.$file; done; fi
  if [ $controller = cpu ]; then echo ${CPU_SHARES} > $group/cpu.shares; fi
  echo $$ > $group/cgroup.procs
done
exec "$@"`;

/** The kubelet would change six settings of the whole kernel, so it sees files with the values that it wants. */
const BOOT = `
hostname $NAME
mount --bind $PWD $PWD; cd $PWD
for top in etc usr; do
  mkdir $top $top.work; mount -t overlay -o lowerdir=/$top,upperdir=$top,workdir=$top.work $top /$top
done
mkdir -p lib log kubernetes /etc/kubernetes
mount --bind lib /var/lib; mount --bind log /var/log; mount --bind kubernetes /etc/kubernetes
mount -t tmpfs run /run; mount -o remount,bind,ro /
rm -f /usr/sbin/modprobe /etc/resolv.conf; touch /etc/resolv.conf
{ echo 127.0.0.1 localhost; echo $ADDRESS $NAME; } > /etc/hosts
mount -t sysfs sysfs /sys; mount -o remount,bind,ro /sys; mount -t tmpfs cgroup /sys/fs/cgroup
for controller in ${CONTROLLERS}; do
  group=/sys/fs/cgroup/\${controller#name=}; mkdir $group; mount -t cgroup -o $controller cgroup $group
done
mount --bind -o ro /proc/sys /proc/sys
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
  file=$(mktemp); echo \${setting#*=} > $file; mount --bind $file /proc/sys/\${setting%=*}
done
mount --bind /dev/null /dev/kmsg
echo ready; exec > /var/log/kubelet 2>&1
containerd --config containerd.toml > /var/log/containerd 2>&1 &
while sleep 1; do
  [ -f /var/lib/kubelet/config.yaml ] && [ -f /var/lib/kubelet/kubeadm-flags.env ] || continue
  . /var/lib/kubelet/kubeadm-flags.env
  kubelet --config=/var/lib/kubelet/config.yaml --kubeconfig=/etc/kubernetes/kubelet.conf \
    --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf $KUBELET_KUBEADM_ARGS &
  echo $! > /run/kubelet.pid; wait $! || echo "the kubelet has ended"
done`;

export class KubeadmMachine {
  #pid = 0;

  /** @param {number} number from 1 @param {string} parent the folder of all machines */
  constructor(number, parent) {
    this.number = number;
    this.name = `cp${number}`;
    this.address = `10.99.0.${number}`;
    this.folder = `${parent}/${this.name}`;
  }

  /** Creates the bridge between the machines and the caller. */
  static createNetwork() {
    const script = `mount -t tmpfs run /run; ip link set lo up; ip link add hub type bridge
      ip address add 10.99.0.254/24 dev hub; ip link set hub up`;
    execFileSync("sh", ["-ec", script]);
  }

  /** Call it when all their processes have ended. @param {string} prefix the one of `boot()` */
  static removeCgroups(prefix) {
    const groups = ["-type", "d", "-path", `*/${prefix}-cp*`];
    execFileSync("find", ["/sys/fs/cgroup", "-ignore_readdir_race", ...groups, "-delete"]);
  }

  /** @param {string} cgroupPrefix */
  async boot(cgroupPrefix) {
    const { name, address, folder } = this;
    const wiring = `ip netns add ${name}; ip link add ${name} type veth peer eth0 netns ${name}
      ip link set ${name} master hub up; ip -n ${name} address add ${address}/24 dev eth0
      ip -n ${name} link set eth0 up; ip -n ${name} link set lo up`;
    execFileSync("sh", ["-ec", wiring]);
    this.#configureContainerd();
    const unshare = "unshare --mount --uts --ipc --cgroup --pid --fork --mount-proc".split(" ");
    const command = ["nsenter", `--net=/run/netns/${name}`, ...unshare, "sh", "-ec", BOOT];
    const child = spawn("sh", ["-ec", ENTER_CGROUPS, "sh", ...command], {
      cwd: folder,
      env: {
        ...this.#environment,
        NAME: name,
        ADDRESS: address,
        CGROUP: `${cgroupPrefix}-${name}`,
      },
      stdio: ["ignore", "pipe", "inherit"],
    });
    this.#pid = child.pid ?? 0;
    await Promise.race([once(child.stdout, "data"), once(child, "exit")]);
    if (child.exitCode !== null) throw new Error(`${name} did not boot: see the message above`);
  }

  /** Resolves with the output of a shell script on the machine. @param {string} script */
  run(script) {
    const processes = `--pid=/proc/${this.#pid}/ns/pid_for_children`;
    const enter = [`--target=${this.#pid}`, "--mount", "--uts", "--ipc", "--net", processes];
    return ask("nsenter", [...enter, "sh", "-ec", script], this.#environment);
  }

  /** Installs kubeadm and the kubelet, and restarts a running kubelet. @param {string} programs a folder */
  install(programs) {
    return this.run(`ln -sf ${programs}/kubeadm ${programs}/kubelet /usr/local/bin
      if [ -f /run/kubelet.pid ]; then kill $(cat /run/kubelet.pid); fi`);
  }

  get #environment() {
    const PATH = "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
    return { PATH, HOME: "/run", TMPDIR: "/run", KUBECONFIG: "/etc/kubernetes/admin.conf" };
  }

  #configureContainerd() {
    const { folder, number } = this;
    mkdirSync(`${folder}/cni`, { recursive: true });
    const ipam = { type: "host-local", subnet: `10.244.${number}.0/24` };
    const network = { cniVersion: "1.0.0", name: "pods", plugins: [{ type: "bridge", ipam }] };
    writeFileSync(`${folder}/cni/pods.conflist`, JSON.stringify(network));
    const settings = `version = 2
      disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
      [plugins."io.containerd.grpc.v1.cri"]
      sandbox_image = "${PAUSE_IMAGE}"
      restrict_oom_score_adj = true
      disable_apparmor = true
      cni = { bin_dir = "/usr/lib/cni", conf_dir = "${folder}/cni" }`;
    writeFileSync(`${folder}/containerd.toml`, settings);
  }
}

/** Resolves with a program's output. @param {string} program @param {readonly string[]} args @param {NodeJS.ProcessEnv} [env] */
export async function ask(program, args, env = {}) {
  return (await promisify(execFile)(program, args, { env, maxBuffer: OUTPUT_BYTES_MAX })).stdout;
}
