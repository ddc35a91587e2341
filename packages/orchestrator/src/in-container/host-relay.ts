/**
 * The store's ports on the user's machine. An engine hides who connects to a published port, so a
 * process outside the container listens instead. It admits clients as the store of any cluster
 * does, and begins each connection to the container with a key (port-relay.ts). The process ends
 * with the container.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdirSync, openSync, readFileSync } from "node:fs";
import type { Socket } from "node:net";
import { dirname, join } from "node:path";
import { errorText } from "@sagong/base";
import type { Io } from "@sagong/base/terminal";
import { type ClusterLayout, HOST } from "../layout/layout.ts";
import { ClusterError } from "../layout/options.ts";
import { MACHINE_SOCKETS, type SocketAddress } from "../run/rootless/sockets.ts";
import type { ContainerRecord } from "./container-record.ts";
import { Engine } from "./engine.ts";
import { type ClusterPort, clusterPorts, RELAY_KEY } from "./run-arguments.ts";

interface HostRelayPlan extends Pick<ContainerRecord, "engine" | "name"> {
  readonly ports: readonly ClusterPort[];
}

/** Starts the process, and resolves when it listens. Rejects with `ClusterError`. */
export async function startHostRelay(
  { engine, name }: ContainerRecord,
  { layout, key }: { readonly layout: ClusterLayout; readonly key: string },
  io: Pick<Io, "env" | "program">,
): Promise<void> {
  const ports = clusterPorts(layout).filter(({ isPrivate }) => isPrivate);
  const plan: HostRelayPlan = { engine, name, ports };
  const log = join(layout.logDir, "relay.log");
  mkdirSync(dirname(log), { recursive: true });
  const output = openSync(log, "w", 0o600);
  const [program, ...words] = io.program;
  // Either of these two variables would make the process end together with its parent.
  const { npm_command: _npm, SAGONG_SUPERVISED: _supervisor, ...env } = io.env;
  const child = spawn(program, [...words, "container-node", "relay", JSON.stringify(plan)], {
    detached: true,
    env: { ...env, [RELAY_KEY]: key },
    stdio: ["ignore", "pipe", output],
  });
  closeSync(output);
  await once(child, "spawn");
  child.unref();
  for await (const _ of child.stdout ?? []) return;
  throw new ClusterError(`Cannot open the store's ports: ${readFileSync(log, "utf8").trim()}`);
}

/** The work of that process. It prints a line when it listens. */
export async function runHostRelay(planText: string, io: Io): Promise<void> {
  const { name, ports, ...plan } = JSON.parse(planText) as HostRelayPlan; // Written above.
  const { openRelay } = await import("../run/rootless/relay.ts"); // Other commands need no gRPC.
  const engine = new Engine(plan.engine, io.env);
  const connect = async (place: SocketAddress): Promise<Socket> => {
    const socket = await MACHINE_SOCKETS.connect(place);
    socket.write(io.env[RELAY_KEY] ?? "");
    return socket;
  };
  const sides = { clients: MACHINE_SOCKETS, server: { ...MACHINE_SOCKETS, connect } };
  using relays = new DisposableStack();
  for (const { port, relayPort } of ports) {
    const published = await engine.run(["port", name, `${relayPort}/tcp`]);
    const to = { host: HOST, port: Number(published.split(":").at(-1)) };
    const route = { protocol: "TCP", from: { host: HOST, port }, to, isPrivate: true } as const;
    const relay = await openRelay(route, sides, (error) => io.err(`${errorText(error)}\n`));
    relays.defer(() => relay.close());
  }
  io.out("listening\n");
  await engine.run(["wait", name], { signal: io.signal });
}
