/**
 * The shell scripts that run on servers, as root. Pure. Each can be repeated after an interruption at
 * any point. Before the packages are installed, they use only what the smallest Debian has.
 */
import { WIREGUARD_PORT } from "@sagong/api/extensions";
import { quoteIfNeeded, shellQuoted } from "@sagong/base";
import { REMOVE_TREE_SHELL } from "@sagong/base/real";
import { SERVICE } from "@sagong/orchestrator/service";

/** Working folder of the service. Commands for operators are typed here. */
export const HOME = "/var/lib/sagong";
export const DATA_DIR: string = `${HOME}/.sagong`;
export const UPLOAD_DIR: string = `${HOME}/upload`;
export const TOKEN_FILE: string = `${HOME}/join-token`;

const UNIT = `/etc/systemd/system/${SERVICE}`;
const PROGRAM_DIR = "/usr/local/lib/sagong/current";
const IDENTITY_FILE = "store-1/member/identity.json";
const READY_SECONDS = 300;
const APT_LOCK_SECONDS = 300;
/** Includes the time in which a firewall admits a new server. */
const CONNECT_MS = 20_000;
const DATAGRAMS_MS = 15_000;

/** Debian package → a test whether the server has its content. */
const PACKAGES: Readonly<Record<string, string>> = {
  attr: "has setfattr",
  "ca-certificates":
    "[ -s /etc/ssl/certs/ca-certificates.crt ] || [ -s /etc/ssl/certs/ca-bundle.crt ] || [ -s /etc/ssl/ca-bundle.pem ]",
  conntrack: "has conntrack",
  "containernetworking-plugins":
    "has /usr/lib/cni/bridge || has /opt/cni/bin/bridge || has /usr/libexec/cni/bridge",
  gzip: "has gzip",
  iproute2: "has ip",
  iptables: "has iptables",
  mount: "has mount",
  nftables: "has nft",
  "perl-base": "has perl",
  restic: "has restic",
  runc: "has runc",
  tar: "has tar",
};
const OPTIONAL_PACKAGES: Readonly<Record<string, string>> = {
  libatomic1: "ldconfig -p | grep -qF libatomic.so.1",
  "wireguard-go": "[ -d /sys/module/wireguard ] || modprobe -nq wireguard || has wireguard-go",
  "wireguard-tools": "has wg",
};

export const COMMON: string = `export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C
umask 022
has() { command -v "$1" >/dev/null; }
data=$(sed -n 's/^X-Sagong-Data=//p' ${UNIT} 2>/dev/null) || true
data=\${data:-${DATA_DIR}}
main_pid() { systemctl show --property=MainPID --value ${SERVICE} 2>/dev/null || echo 0; }
is_ready() { grep -qs "\\"pid\\":$1,.*\\"isReady\\":true" "$data/lock"; }
free_kib() { df -Pk "$1" | { read -r _ && read -r _ _ _ free _ && echo "$free"; }; }
`;

/** A full disk may keep the service from writing its own explanation. */
const DIAGNOSIS = `journalctl --unit ${SERVICE} --no-pager --output=cat --lines=15 || true
[ "$(free_kib /var/lib)" -gt 102400 ] || echo "The disk of /var/lib is full."`;

/** Prints lines of the form `name=value`, and changes nothing. */
export const INSPECT: string = `${COMMON}
echo
echo "system=$(uname -s)"
[ "$(uname -s)" = Linux ] || exit 0
echo "processor=$(uname -m)"
echo "hostname=$(uname -n)"
echo "boot=$(cat /proc/sys/kernel/random/boot_id)"
echo "addresses=$(hostname -I 2>/dev/null)"
[ ! -d /run/systemd/system ] || echo systemd=yes
! has apt-get || echo apt=yes
${reportPackages("missing", PACKAGES)}
${reportPackages("optional", OPTIONAL_PACKAGES)}
for folder in /usr/local /var/lib; do echo "free=$(free_kib $folder) $folder"; done
sed -n 's/^ *[0-9]*: [0-9A-F]*:\\([0-9A-F]*\\) [0-9A-F:]* 0A .*/port=\\1/p' /proc/net/tcp /proc/net/tcp6 2>/dev/null || true
sed -n 's/^  "version": "\\(.*\\)",$/version=sagong \\1/p' ${PROGRAM_DIR}/package.json 2>/dev/null ||
  ! has sagong || echo "version=$(sagong --version)"
echo "data=$data"
[ ! -s ${UNIT} ] || echo "command=$(sed -n 's/^ExecStart=//p' ${UNIT} | tr ' ' '\\n' | grep -e -public-ports -e -host-processes -e '-firewall"*$' -e '-encrypt"*$' -e '^"never"' | tr -d '"\\n')"
[ ! -s "$data/cluster.json" ] || echo "record=$(cat "$data/cluster.json")"
[ ! -s "$data/kubeconfig" ] || echo "kubeconfig=$(base64 <"$data/kubeconfig" | tr -d '\\n')"
[ ! -s "$data/${IDENTITY_FILE}" ] || echo "identity=$(tr -d '\\n' <"$data/${IDENTITY_FILE}")"
! grep -qsx ENABLED=yes /etc/ufw/ufw.conf || echo firewall=ufw
! systemctl is-active --quiet firewalld 2>/dev/null || echo firewall=firewalld
echo "pid=$(main_pid)"`;

/** Prints the end of the service's output. */
export const DIAGNOSE: string = `${COMMON}${DIAGNOSIS}`;

/** Waits until the machine is ready. Fails as soon as its process ends. */
export const WAIT_UNTIL_READY: string = `${COMMON}
fail() { { echo "$1. The end of its output:"; ${DIAGNOSIS}; } >&2; exit 1; }
pid=$(main_pid)
end=$(($(date +%s) + ${READY_SECONDS}))
until is_ready "$pid"; do
  [ "$pid" != 0 ] && [ "$(main_pid)" = "$pid" ] || fail '${SERVICE} has stopped'
  [ "$(date +%s)" -lt "$end" ] || fail '${SERVICE} is not ready after ${READY_SECONDS} s'
  sleep 0.5
done
rm -f ${TOKEN_FILE}`;

/** The output goes to a variable, so that a cut connection does not end dpkg. */
export function installPackagesScript(packages: readonly string[]): string {
  const checkWireGuard = `apt-cache show wireguard-go 2>/dev/null | grep -q . ||
  fail "its kernel has no WireGuard, and apt has no wireguard-go. Boot the distribution's kernel, or install wireguard-go; Debian 11 has it in bullseye-backports"`;
  return `${COMMON}export DEBIAN_FRONTEND=noninteractive
end=$(($(date +%s) + ${APT_LOCK_SECONDS}))
# apt waits only for the lock of dpkg. On a new server, cloud-init also holds those of lists and downloads.
run_apt() {
  until output=$(apt-get --quiet --yes -o DPkg::Lock::Timeout=${APT_LOCK_SECONDS} "$@" 2>&1); do
    case $output in *"E: Could not get lock"*) ;; *) return 1 ;; esac
    [ "$(date +%s)" -lt "$end" ] || return 1
    sleep 1
  done
}
errors() { printf '%s\\n' "$output" | sed -nE '/^dpkg: error/{N;p;}; s/^(E: |W: (Failed))/\\2/p' | head -n "$1" | grep .; }
fail() { printf '%s\\n' "$stale" "$1" >&2; exit 1; }
# dpkg fails while another program installs. apt waits for that program, and reports other faults.
output=$(dpkg --configure --pending 2>&1) || true
run_apt update || true # Lists that it cannot renew may still have the packages.
stale=$(errors 1) || true
${packages.includes("wireguard-go") ? checkWireGuard : ""}
run_apt install --fix-broken --no-remove --no-install-recommends ${packages.map(quoteIfNeeded).join(" ")} ||
  fail "$(errors 4 || printf '%s\\n' "$output" | tail -n 8)"`;
}

export const PREPARE_UPLOAD: string = `${COMMON}rm -rf ${UPLOAD_DIR} && mkdir -p ${UPLOAD_DIR}`;
export const REMOVE_UPLOAD: string = `rm -rf ${UPLOAD_DIR}`;

/** The folder `installing` is the installer's lock. It stays after a power failure. */
export const INSTALL_UPLOAD: string = `${COMMON}cd ${UPLOAD_DIR}
rm -rf /usr/local/lib/sagong/installing
sh install.sh --prefix /usr/local sagong-*.tar.gz >/dev/null`;

/** Replaces the service of an earlier attempt, which has no data yet. `words` follow `sagong`. */
export function startServiceScript(words: readonly string[], token?: string): string {
  return `${COMMON}${REMOVE_TREE_SHELL}cd ${HOME}
if grep -qsE '"standing":"(member|learner)"' ${DATA_DIR}/cluster.json; then exit 0; fi
if [ -e ${UNIT} ]; then
  systemctl disable --now ${SERVICE} 2>/dev/null || true # systemd may never have read the unit.
  rm ${UNIT}
fi
if grep -qs '"standing":"joining"' ${DATA_DIR}/cluster.json; then remove_tree ${DATA_DIR}; fi
${token === undefined ? "" : `(umask 077 && echo ${shellQuoted(token)} >${TOKEN_FILE})`}
sagong ${words.map(quoteIfNeeded).join(" ")} --service >/dev/null
sync -f ${UNIT}`;
}

/** Prints `PORT RESULT` for each port. The result is this server's address, or the error's code. */
export function connectScript(
  address: string,
  ports: readonly number[],
  timeoutMs: number = CONNECT_MS,
): string {
  const program = `const { writeSync } = require("node:fs");
const [host, ...ports] = process.argv.slice(1);
for (const port of ports) {
  const socket = require("node:net").connect({ host, port, timeout: ${timeoutMs} });
  const tell = (result) => (writeSync(1, port + " " + result + "\\n"), socket.destroy());
  socket.on("connect", () => tell(socket.localAddress));
  socket.on("timeout", () => tell("ETIMEDOUT")).on("error", ({ code }) => tell(code));
}`;
  return nodeScript(program, [address, ...ports.map(String)]);
}

/** Prints the route to an address, with this server's address after `src`. */
export function routeScript(address: string): string {
  return `${COMMON}ip route get ${quoteIfNeeded(address)}`;
}

/** Runs on several servers at once. Prints `silent=ADDRESS` for each peer whose datagrams are lost. */
export function datagramScript(own: string, peers: readonly string[]): string {
  const program = `const [own, ...peers] = process.argv.slice(1);
const silent = new Set(peers);
const open = () => dgram.createSocket(own.includes(":") ? "udp6" : "udp4");
const end = () => (silent.forEach((peer) => fs.writeSync(1, "\\nsilent=" + peer)), process.exit());
open().on("message", (peer) => {
  if (silent.delete(String(peer)) && silent.size === 0) setTimeout(end, 1000);
}).bind(${WIREGUARD_PORT});
const sender = open();
setInterval(() => peers.forEach((peer) => sender.send(own, ${WIREGUARD_PORT}, peer)), 100);
setTimeout(end, ${DATAGRAMS_MS});`;
  return nodeScript(program, [own, ...peers]);
}

/** Runs a command for operators. The output goes to a variable, so that a cut connection does not end it. */
export function operatorScript(words: readonly string[]): string {
  const place = words.includes("--service") ? "" : '--data-dir "$data"'; // The unit names the folder.
  return `${COMMON}output=$(sagong ${words.map(quoteIfNeeded).join(" ")} ${place} 2>&1) ||
  { printf '%s\\n' "$output" >&2; exit 1; }`;
}

/** The user has already agreed to the loss of its volumes. */
export function removeNodeScript(name: string): string {
  return operatorScript(["node", "remove", name, "--yes"]);
}

function nodeScript(program: string, args: readonly string[]): string {
  return `${COMMON}PATH=${PROGRAM_DIR}:$PATH
node -e ${shellQuoted(program)} ${args.map(quoteIfNeeded).join(" ")}`;
}

function reportPackages(field: string, tests: Readonly<Record<string, string>>): string {
  return Object.entries(tests)
    .map(([name, test]) => `${test} || echo ${field}=${name}`)
    .join("\n");
}
