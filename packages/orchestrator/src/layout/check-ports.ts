/** Checks before the start whether all ports are free. The error says what to do about a port in use. */
import { createSocket } from "node:dgram";
import { createServer } from "node:net";
import { browserPortOf, hasCode } from "@sagong/base";
import { addressOnMachine, type ClusterLayout, clusterLayout, HOST } from "./layout.ts";
import { portsOf, type PortUse } from "./ports.ts";
import { hostNetwork } from "./network.ts";
import { ClusterError } from "./options.ts";

/** Rejects with `ClusterError` naming every port that is in use. */
export async function checkPorts(layout: ClusterLayout): Promise<void> {
  const taken = await findTakenPorts(layout);
  if (taken.length === 0) return;
  const list = taken.map(({ port, part }) => `${port} (for ${part})`).join(", ");
  const isLocal = layout.machine === undefined;
  throw new ClusterError(
    `Cannot start: ${taken.length === 1 ? "port" : "ports"} ${list} ${taken.length === 1 ? "is" : "are"} in use; ` +
      `stop the programs that use them${isLocal ? ", or move all ports with --port-offset N, such as 1000" : ""}`,
  );
}

/** Returns the ports that the cluster needs but another program is using. */
export async function findTakenPorts(layout: ClusterLayout): Promise<readonly PortUse[]> {
  const ports = portsOf(layout).filter(({ port }) => port !== 0); // Port 0: the system chooses a free one.
  // A component listens at one of these addresses or at both.
  const hosts = [...new Set([HOST, addressOnMachine(layout)])];
  const free = await Promise.all(
    ports.map(async ({ port, takesDatagrams }) => {
      for (const host of hosts) {
        if (!(await isPortFree(port, host))) return false;
        if (takesDatagrams && !(await isUdpPortFree(port, host))) return false;
      }
      return true;
    }),
  );
  return ports.filter((_, i) => !free[i]);
}

/** Two clusters never share a port if their offsets are different multiples of this step. */
const OFFSET_STEP = 1_000;
const MAX_TRIES = 30;

/**
 * Returns the smallest `--port-offset` that has free ports for a new one-member, one-node cluster.
 */
export async function freePortOffset(dataDir: string): Promise<number> {
  const options = { dataDir, members: 1, nodes: 1 };
  for (let tries = 0; ; tries++) {
    const portOffset = tries * OFFSET_STEP;
    const network = hostNetwork(portOffset);
    try {
      await checkPorts(clusterLayout({ ...options, portOffset, network }));
      return portOffset;
    } catch (error) {
      if (!(error instanceof ClusterError) || tries === MAX_TRIES) throw error;
    }
  }
}

/** One warning for each ingress port that another program uses. The ingress retries until the port is free. */
export async function ingressPortWarnings({
  ingressPorts,
  publicHosts,
}: ClusterLayout): Promise<readonly string[]> {
  const http = browserPortOf(ingressPorts.http);
  const ports = [
    ingressPorts,
    ...(http === ingressPorts.http ? [] : [{ http }]),
    ...(publicHosts ? [{ http: 80, https: 443 }] : []),
  ]
    .flatMap((pair) => Object.entries(pair))
    .filter(([, port]) => port !== 0);
  const free = await Promise.all(ports.map(([, port]) => isPortFree(port, HOST)));
  return ports.flatMap(([entry, port], i) =>
    free[i]
      ? []
      : `Port ${port} is in use: ingresses do not serve ${entry.toUpperCase()} until it is free (retrying every 5 s)`,
  );
}

/** Whether no program listens on the TCP port. */
export function isPortFree(port: number, host: string = HOST): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once("error", (error) => {
      if (hasCode(error, "EADDRINUSE")) resolve(false);
      else reject(error);
    });
    server.listen({ port, host, exclusive: true }, () => server.close(() => resolve(true)));
  });
}

function isUdpPortFree(port: number, address: string): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const socket = createSocket(address.includes(":") ? "udp6" : "udp4");
    socket.once("error", (error) => {
      socket.close();
      if (hasCode(error, "EADDRINUSE")) resolve(false);
      else reject(error);
    });
    socket.bind({ port, address, exclusive: true }, () => socket.close(() => resolve(true)));
  });
}
