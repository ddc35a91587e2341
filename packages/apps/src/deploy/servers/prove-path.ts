/**
 * Proves that pods of two servers reach each other. Each server gets a network namespace from the
 * plug-in and the configuration of its pods, so no image is needed. One namespace sends enough data
 * to fill its packets, and the other sends it back.
 */
import { VXLAN_PORT, WIREGUARD_DEVICE_PREFIX, WIREGUARD_PORT } from "@sagong/api/extensions";
import { shellQuoted } from "@sagong/base";
import { CommandError } from "@sagong/client/session";
import { COMMON } from "./server-scripts.ts";
import type { SshConnection } from "./ssh-connection.ts";

type Server = Pick<SshConnection, "destination" | "runScript">;

/** Rejects with `CommandError`. A server can take part in one proof at a time. */
export async function provePodPath(one: Server, other: Server): Promise<void> {
  const result = await withPodAddress(one, () =>
    withPodAddress(other, async (address) => {
      const [sent] = await Promise.all([
        one.runScript("send packets between pods", sendScript(address)),
        other.runScript("receive packets between pods", ECHO),
      ]);
      return sent;
    }),
  );
  if (/^echoed$/m.test(result)) return;
  const pods = `pods of ${one.destination} and ${other.destination}`;
  if (/^connected$/m.test(result)) {
    throw new CommandError(
      `large packets are lost between ${pods}.\nSet the MTU of both servers' links to that of the network between them.`,
    );
  }
  throw new CommandError(`${pods} cannot reach each other.\n${suggestCure(result)}`);
}

const NAMESPACE = "sagong-path";
const PORT = 7;
const ECHO_BYTES = 64 * 1024;
/** The nodes may still be setting their routes, and WireGuard repeats a handshake after 5 s. */
const TIMEOUT_SECONDS = 30;
const RETRY_MS = 200;

const READ_PLUGIN = `const { plugins, ...list } = JSON.parse(fs.readFileSync(0));
JSON.stringify({ ...list, ...plugins[0] })`;

const FUNCTIONS = `${COMMON}export CNI_PATH=/opt/cni/bin:/usr/lib/cni:/usr/libexec/cni
export CNI_CONTAINERID=${NAMESPACE} CNI_NETNS=/run/netns/${NAMESPACE} CNI_IFNAME=eth0
PATH=/usr/local/lib/sagong/current:$PATH
in_pod() { nsenter --net=$CNI_NETNS "$@"; }
run_in_pod() { in_pod timeout ${TIMEOUT_SECONDS} node -e "$@" || [ $? = 124 ]; }
cni() {
  list=$(ls "$data"/runtime/network/*.conflist "$data"/*/runtime/network/*.conflist 2>/dev/null | head -n 1)
  [ -n "$list" ] || { echo "its node has no pod network" >&2; exit 1; }
  node -p ${shellQuoted(READ_PLUGIN)} <"$list" | CNI_COMMAND=$1 PATH=$CNI_PATH:$PATH bridge >&2
}
`;

/** The plug-ins 0.9 refuse the path of a namespace that does not exist. */
const DETACH = `${FUNCTIONS}(CNI_NETNS= && cni DEL)
[ ! -e $CNI_NETNS ] || ip netns delete ${NAMESPACE}`;

/** Removes the remains of an interrupted proof first. */
const ATTACH = `${DETACH}
ip netns add ${NAMESPACE}
cni ADD
in_pod ip -oneline address show eth0 scope global`;

const ECHO = `${FUNCTIONS}run_in_pod '
const server = net.createServer({ allowHalfOpen: true }, (socket) => {
  stream.pipeline(socket, socket, () => server.close());
});
server.listen(${PORT});'`;

/** Prints `connected` and `echoed` as far as it gets, and then the route. */
function sendScript(address: string): string {
  return `${FUNCTIONS}run_in_pod '
(function send() {
  const socket = net.connect(${PORT}, process.argv[1], () => fs.writeSync(1, "\\nconnected\\n"));
  socket.on("error", () => timers.setTimeout(send, ${RETRY_MS})).on("end", () => {
    if (socket.bytesRead === ${ECHO_BYTES}) fs.writeSync(1, "echoed\\n");
  });
  socket.resume().end(Buffer.alloc(${ECHO_BYTES}));
})();' ${shellQuoted(address)}
ip route get ${shellQuoted(address)} || true`;
}

async function withPodAddress<T>(server: Server, use: (address: string) => Promise<T>): Promise<T> {
  const output = await server.runScript("create a pod network", ATTACH);
  try {
    return await use(/ inet6? ([^/]+)/.exec(output)?.[1] ?? "");
  } finally {
    await server.runScript("remove a pod network", DETACH);
  }
}

function suggestCure(route: string): string {
  const isEncrypted = route.includes(WIREGUARD_DEVICE_PREFIX);
  if (!isEncrypted && !route.includes("vxlan"))
    return "The network may drop the addresses of pods. To use a tunnel: sagong deploy --secure";
  const port = isEncrypted ? WIREGUARD_PORT : VXLAN_PORT;
  return `Allow UDP port ${port} between the servers, in the provider's firewall and in their own.`;
}
