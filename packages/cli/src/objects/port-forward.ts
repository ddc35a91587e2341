/** `sagong port-forward`: forwards ports of this machine to ports of a pod. */
import { once } from "node:events";
import { createServer, type Server, type Socket } from "node:net";
import { PODS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { errorText, hostAndPort } from "@sagong/base";
import { isFromOwnUser } from "@sagong/base/real";
import { aborted, type Command, type Io, printError } from "@sagong/base/terminal";
import {
  findLogSources,
  keyIn,
  openPodPorts,
  podPort,
  type PodPorts,
} from "@sagong/client/objects";
import { CommandError, type Session } from "@sagong/client/session";
import { collectCommaSeparated, option } from "../session/kubectl-flags.ts";
import { parsePodTarget } from "../session/resource-arguments.ts";
import { objectCommand } from "../session/session.ts";

interface PortForwardFlags {
  readonly address?: readonly string[];
}

const LOCALHOST = ["127.0.0.1", "::1"] as const;

export const portForwardCommand: Command = objectCommand<PortForwardFlags>({
  name: "port-forward",
  description: "Forward ports of this machine to a pod, until Ctrl-C.",
  usage: "(POD | TYPE/NAME) [LOCAL:]REMOTE... [--address=ADDRESS,...]",
  examples: [
    "sagong port-forward web-1 8080:80",
    "sagong port-forward service/web 8080:http",
    "sagong port-forward deployment/web :80\n      any free port",
  ],
  options: [
    option(
      "--address <addresses>",
      "addresses to listen on, comma-separated (default: localhost, on Linux only for your user and root)",
      collectCommaSeparated,
    ),
  ],
  check: (words) => {
    if (words.length < 2) {
      throw new CommandError("TYPE/NAME and list of ports are required for port-forward");
    }
    words.slice(1).map(parsePortPair);
  },
  run: portForward,
});

async function portForward(
  session: Session,
  [target = "", ...ports]: readonly string[],
  { address }: PortForwardFlags,
): Promise<void> {
  const { calls, resources, io, signal } = session;
  const of = parsePodTarget([target], resources, "port-forward");
  const [source] = await findLogSources(session, { of, note: () => {} });
  if (!source) throw new CommandError("there is no pod to forward to");
  const key = { namespace: source.namespace, name: source.pod };
  const pod = (await calls.get(PODS, key)) as Pod; // The resource determines the type.
  const owner = await calls.get(of.resource, keyIn(session.namespace, of));
  const pairs = ports.map(parsePortPair).map(({ local, remote }) => {
    const port = podPort(remote, { pod, owner });
    return { local: local ?? (/^\d+$/.test(remote) ? Number(remote) : port), port };
  });
  const podPorts = await openPodPorts(session, key);
  const servers: Server[] = [];
  try {
    for (const { local, port } of pairs) {
      const hosts = address?.flatMap((one) => (one === "localhost" ? LOCALHOST : one));
      servers.push(
        ...(await listen(hosts ?? LOCALHOST, { local, port, podPorts, io, isPrivate: !hosts })),
      );
    }
    const end = await Promise.race([podPorts.closed, aborted(signal).then(() => "stopped")]);
    if (end !== "stopped") throw new CommandError("lost connection to pod");
  } finally {
    for (const server of servers) server.close();
    podPorts.close();
  }
}

interface PortForwardOptions {
  readonly local: number;
  readonly port: number;
  readonly podPorts: PodPorts;
  readonly io: Io;
  /** Whether other users of the machine are refused. */
  readonly isPrivate: boolean;
}

/** Listens on the same port at every available address. Rejects if no address is available. */
async function listen(
  hosts: readonly string[],
  { local, port, podPorts, io, isPrivate }: PortForwardOptions,
): Promise<readonly Server[]> {
  const servers: Server[] = [];
  const faults: string[] = [];
  let bound = local;
  const forward = async (socket: Socket): Promise<string | undefined> => {
    socket.on("error", () => socket.destroy()); // The client has left.
    if (isPrivate && !(await isFromOwnUser(socket))) {
      socket.destroy();
      return "the client has left, or belongs to another user; to serve all users, add --address=localhost";
    }
    io.out(`Handling connection for ${bound}\n`);
    return podPorts.forward(socket, port);
  };
  for (const host of hosts) {
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket: Socket) => {
      void forward(socket)
        .catch(errorText)
        .then((fault) => {
          if (fault !== undefined) {
            printError(io, `error: an error occurred forwarding ${bound} -> ${port}: ${fault}`);
          }
        });
    });
    server.listen({ host, port: bound });
    try {
      await once(server, "listening");
    } catch (error) {
      faults.push(errorText(error));
      continue;
    }
    const address = server.address();
    bound = typeof address === "object" && address ? address.port : bound;
    io.out(`Forwarding from ${hostAndPort(host, bound)} -> ${port}\n`);
    servers.push(server);
  }
  if (servers.length > 0) return servers;
  throw new CommandError(`unable to listen on port ${local}: ${faults.join("; ")}`);
}

/** Parses `8080:80`, `80`, `:80` or `8080:http`. Throws `CommandError`. */
function parsePortPair(text: string): {
  readonly local: number | undefined;
  readonly remote: string;
} {
  const [first = "", second, ...rest] = text.split(":");
  const remote = second ?? first;
  const local = second === undefined ? undefined : first === "" ? 0 : Number(first);
  const isPort = (port: number): boolean => Number.isInteger(port) && port >= 0 && port <= 65_535;
  const isRemote = /^\d+$/.test(remote)
    ? Number(remote) > 0 && isPort(Number(remote))
    : /^[a-z0-9-]+$/.test(remote);
  if (rest.length === 0 && isRemote && (local === undefined || isPort(local))) {
    return { local, remote };
  }
  throw new CommandError(
    `invalid port format "${text}", expected [LOCAL:]REMOTE with ports from 1 to 65535 or a port's name`,
  );
}
