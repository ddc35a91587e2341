/**
 * Waits until a program accepts connections. A pod without a readiness probe counts as ready while
 * its program is still starting.
 */
import { connect } from "node:net";
import { type Clock, delay, hasCode } from "@sagong/base";
import type { WaitDependencies } from "./step-dependencies.ts";

const RETRY_MS = 50;
/** Timeout of a connection. A pod on this machine accepts or refuses a connection at once. */
const ANSWER_MS = 500;

/**
 * Resolves with false if `host:port` refuses every connection for `timeoutMs`. Otherwise resolves
 * with true, even if this machine cannot check, for example because it has no route to the pod.
 */
export async function awaitListener(
  address: string,
  { clock, timeoutMs, signal }: WaitDependencies & { readonly timeoutMs: number },
): Promise<boolean> {
  const endMs = clock.monotonicMs() + timeoutMs;
  while (await isRefused(address, clock)) {
    if (clock.monotonicMs() + RETRY_MS > endMs) return false;
    await delay(clock, RETRY_MS, signal);
  }
  return true;
}

function isRefused(address: string, clock: Clock): Promise<boolean> {
  const { hostname, port } = new URL(`tcp://${address}`);
  return new Promise((resolve) => {
    const socket = connect({ host: hostname.replaceAll(/[[\]]/g, ""), port: Number(port) });
    const end = (refused: boolean): void => {
      timer.cancel();
      socket.destroy();
      resolve(refused);
    };
    const timer = clock.schedule(ANSWER_MS, () => end(false));
    socket.on("connect", () => end(false));
    socket.on("error", (error) => end(hasCode(error, "ECONNREFUSED")));
  });
}
