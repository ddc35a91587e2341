/**
 * Finds the local address that this machine uses to reach a server. The server can connect back to
 * that address.
 */
import { once } from "node:events";
import { connect } from "node:net";
import { errorText } from "@sagong/base";
import { startDeadline } from "@sagong/client/objects";
import type { WaitDependencies } from "../step-dependencies.ts";
import { UnreachableError } from "./join-error.ts";

const CONNECT_MS = 5_000;

/** `server` is a URL: https://host:port. Rejects with `UnreachableError`. */
export async function findOwnAddress(
  server: string,
  { clock, signal }: WaitDependencies,
): Promise<string> {
  const { hostname, port } = new URL(server);
  const limit = startDeadline(clock, { ms: CONNECT_MS, signal });
  const socket = connect({ host: hostname.replace(/^\[|\]$/g, ""), port: Number(port || 443) });
  try {
    await once(socket, "connect", { signal: limit.signal });
    return (socket.localAddress ?? "").replace(/^::ffff:/, "");
  } catch (error) {
    signal.throwIfAborted();
    const why = limit.hasPassed() ? `no answer within ${CONNECT_MS / 1_000} s` : errorText(error);
    throw new UnreachableError(
      `Cannot reach ${server}, the address that the cluster gives for its API server: ${why}`,
      { cause: error },
    );
  } finally {
    limit.cancel();
    socket.destroy();
  }
}
