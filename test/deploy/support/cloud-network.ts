/**
 * The network of a cloud provider. Servers have private addresses in one subnet with an MTU of 1450.
 * The switch drops packets with other addresses, and the router gives each server a public address
 * by NAT. The laptop is outside. Nothing leads to the real machine's network.
 */
import type { Machine } from "../../support/machines.ts";

export const SUBNET = "10.53.0";
export const PUBLIC_SUBNET = "10.54.0";
export const LAPTOP_ADDRESS = "10.55.0.100";

const MTU = 1450;
const NAT = `table ip cloud {
  chain inward {
    type nat hook prerouting priority dstnat
    ip daddr ${PUBLIC_SUBNET}.0/24 dnat prefix to ${SUBNET}.0/24
  }
  chain outward {
    type nat hook postrouting priority srcnat
    ip saddr ${SUBNET}.0/25 snat prefix to ${PUBLIC_SUBNET}.0/24
  }
}`;
const FILTER = `table bridge cloud {
  chain sources {
    type filter hook prerouting priority filter
    ip saddr != ${SUBNET}.0/24 drop
  }
  chain destinations {
    type filter hook forward priority filter
    ip daddr != ${SUBNET}.0/24 drop
  }
}`;

export async function connectLaptop(router: Machine, laptop: Machine): Promise<void> {
  await router.connectTo(laptop, ["outside", "eth0"]);
  await router.runOrThrow(`set -e
    ip link add br0 mtu ${MTU} address 02:53:00:00:00:fe up type bridge
    ip address add ${SUBNET}.254/24 dev br0
    ip address add 10.55.0.254/24 dev outside
    sysctl -qe net.ipv4.ip_forward=1 net.bridge.bridge-nf-call-iptables=0
    echo '${NAT}' | nft -f -`);
  await setAddressFilter(router, "on");
  await laptop.runOrThrow(
    `ip address add ${LAPTOP_ADDRESS}/24 dev eth0 && ip route add ${PUBLIC_SUBNET}.0/24 via 10.55.0.254`,
  );
}

export async function setAddressFilter(router: Machine, state: "on" | "off"): Promise<void> {
  await router.runOrThrow(
    `echo '${state === "on" ? FILTER : "delete table bridge cloud"}' | nft -f -`,
  );
}

/** `number` is the last number of both addresses. The router's end of the cable is `to-NAME`. */
export async function connectServer(
  router: Machine,
  server: Machine,
  number: number,
): Promise<void> {
  await router.connectTo(server, [`to-${server.name}`, "eth0"]);
  await router.runOrThrow(`ip link set to-${server.name} mtu ${MTU} master br0`);
  await server.runOrThrow(`set -e
    ip link set eth0 mtu ${MTU} address 02:53:00:00:00:${number}
    ip address add ${SUBNET}.${number}/24 dev eth0
    ip route add default via ${SUBNET}.254`);
}
