import { execFileSync } from "node:child_process";
import { canCreateNetworkNamespaces } from "@sagong/base/testing";
import { expect, it } from "vitest";

const FILTER = `
  import { BridgeFilter } from ${JSON.stringify(new URL("./bridged-packets.ts", import.meta.url).href)};
  await new BridgeFilter("test").apply();`;
/** Nothing listens in the second pod, so a connection that arrives is refused. */
const SCRIPT = String.raw`
  mount -t tmpfs none /run
  if [ -d /proc/sys/net/bridge ]; then
    sysctl -q net.bridge.bridge-nf-call-iptables=0 net.bridge.bridge-nf-call-ip6tables=0
    mount -t tmpfs none /proc/sys/net/bridge
  fi
  sysctl -q net.ipv4.ip_forward=1
  ip link add sg-test up type bridge
  ip address add 10.244.0.1/24 dev sg-test
  for pod in 2 3; do
    ip netns add $pod
    ip link add veth$pod up master sg-test type veth peer eth0 netns $pod
    ip -n $pod address add 10.244.0.$pod/24 dev eth0
    ip -n $pod link set eth0 up
  done
  connect() { LC_ALL=C ip netns exec 2 timeout $1 bash -c ': </dev/tcp/10.244.0.3/80' 2>&1 | sed -n '1s/.*: //p'; }
  nft 'table inet closed { chain c { type filter hook forward priority 0; tcp dport 80 drop; }; }'
  echo "unfiltered: $(connect 20)"
  "$0" --input-type=module -e "$1"
  echo "closed: $(connect 1)"
  nft delete table inet closed
  echo "open: $(connect 20)"`;

it.skipIf(!canCreateNetworkNamespaces())(
  "BridgeFilter.apply() shows running pods' packets to nftables without br_netfilter, in a user namespace",
  () => {
    const words = ["--map-root-user", "--net", "--mount", "sh", "-ec", SCRIPT];
    const output = execFileSync("unshare", [...words, process.execPath, FILTER], {
      encoding: "utf8",
    });
    expect(output).toBe("unfiltered: Connection refused\nclosed: \nopen: Connection refused\n");
  },
);
