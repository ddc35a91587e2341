/** Keeps the tests and scripts that follow `sagong dev` from talking to another program. */
import { once } from "node:events";
import { connect } from "node:net";
import { CommandError } from "@sagong/client/session";
import type { PortWishes } from "./port-wishes.ts";

const CONNECT_TIMEOUT_MS = 1_000;

/**
 * Rejects with `CommandError` if a program answers at a published port. A connection also finds a
 * program on a port that needs root, or on `::1` alone.
 */
export async function checkFreePorts(wishes: PortWishes): Promise<void> {
  for (const [app, ports] of wishes) {
    for (const { number, address = "localhost", udp } of ports)
      if (number !== undefined && !udp && (await answers(address, number)))
        throw new CommandError(takenPortText(app, number));
  }
}

export function takenPortText(app: string, port: number): string {
  return `${app}: port ${port} is in use by another program: end that program, or publish another port`;
}

async function answers(host: string, port: number): Promise<boolean> {
  const socket = connect({ host, port, signal: AbortSignal.timeout(CONNECT_TIMEOUT_MS) });
  const [result] = await Promise.allSettled([once(socket, "connect")]);
  socket.destroy();
  return result.status === "fulfilled";
}
