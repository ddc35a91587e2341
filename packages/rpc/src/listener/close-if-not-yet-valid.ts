import type { TLSSocket } from "node:tls";
import type { Clock } from "@sagong/base";

/** Time for the server to answer with its refusal. */
const ANSWER_MS = 1_000;

/**
 * Closes a connection whose client certificate is not valid yet. Only a handshake checks the date,
 * so the client would otherwise stay unknown after the server's clock has been corrected.
 */
export function closeIfNotYetValid(socket: TLSSocket, clock: Clock): void {
  if (String(socket.authorizationError) !== "CERT_NOT_YET_VALID") return;
  const timer = clock.schedule(ANSWER_MS, () => socket.destroy());
  socket.once("close", () => timer.cancel());
}
