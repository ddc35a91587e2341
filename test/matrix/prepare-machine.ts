/**
 * Configures a test machine as a row describes it. This works both for namespaces and for a virtual
 * machine.
 */
import assert from "node:assert/strict";
import {
  HOSTS,
  MACHINE_ADDRESS,
  OUTSIDE_ADDRESS,
  REGISTRY_NAME,
  REGISTRY_PORT,
} from "./outside.ts";
import { FAR_ROUND_TRIP_MS, type Row } from "./rows.ts";
import type { Shell } from "./shell.ts";

/** Debian's PATH for users other than root. */
const USER_PATH = "/usr/local/bin:/usr/bin:/bin";
const ROOT_PATH = `/usr/local/sbin:/usr/sbin:/sbin:${USER_PATH}`;

/** The policies of Docker and ufw, with ufw's exceptions. */
const DROP = `
  for tool in iptables ip6tables; do
    $tool -A INPUT -i lo -j ACCEPT
    $tool -A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
    $tool -P INPUT DROP
    $tool -P FORWARD DROP
  done`;

/** Changes files only through mounts. The machine must already be connected to the outside. */
export async function prepareMachine(root: Shell, kit: string, row: Row): Promise<void> {
  await root.runOrThrow(`
    ip address add ${MACHINE_ADDRESS}/24 dev eth0
    ip link set eth0 up
    ip route add default via ${OUTSIDE_ADDRESS}`);
  await root.runOrThrow(
    "hosts=$(mktemp); cat /etc/hosts - >$hosts; chmod 644 $hosts; mount --bind $hosts /etc/hosts",
    { input: HOSTS },
  );
  if (row.firewall === "drop") await root.runOrThrow(DROP);
  if (row.runc === "recent") {
    // This runc looks for its library first in the clone, which may be inaccessible, and then in
    // the system folders.
    await root.runOrThrow(`
      library=$(ldd /usr/sbin/runc | awk '/libseccomp/ { print $3 }')
      mount --bind ${kit}/recent-runc/lib/libseccomp.so.2 $library`);
  }
  const url = `http://${REGISTRY_NAME}:${REGISTRY_PORT}/v2/`;
  const seconds = await root.runOrThrow(
    `curl -fsS --noproxy '*' -o /dev/null -w '%{time_connect}' ${url}`,
  );
  if (row.registry === "far") {
    const delayMs = Number(seconds) * 1_000;
    assert.ok(delayMs >= FAR_ROUND_TRIP_MS, `the far registry answers after only ${delayMs} ms`);
  }
}

/** The variables of the row's user. They choose runc. */
export function variablesOf(kit: string, row: Row): Readonly<Record<string, string>> {
  const own = ["bin", ...(row.runc === "recent" ? ["recent-runc/bin"] : [])];
  const path = [
    ...own.map((name) => `${kit}/${name}`),
    row.user === "root" ? ROOT_PATH : USER_PATH,
  ];
  return { PATH: path.join(":"), KUBECONFIG: ".sagong/kubeconfig", NO_PROXY: "*", no_proxy: "*" };
}
