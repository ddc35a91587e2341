import type { Socket } from "node:net";
import type { Clock } from "@sagong/base";

/** Time after which a connection is closed if its protocol or the requested server is still unknown. */
const FIRST_BYTES_TIMEOUT_MS = 30_000;

/** Reads until `tell` returns a result. Passes on that result and the bytes that were read. */
export function readUntil<T>(
  socket: Socket,
  {
    tell,
    onTold,
    clock,
  }: {
    readonly tell: (bytes: Buffer) => T | undefined;
    readonly onTold: (told: T, seen: Buffer) => void;
    readonly clock: Clock;
  },
): void {
  let seen: Buffer = Buffer.alloc(0);
  const timer = clock.schedule(FIRST_BYTES_TIMEOUT_MS, () => socket.destroy());
  socket.once("close", () => timer.cancel());
  const read = (): void => {
    const chunk: Buffer | null = socket.read();
    if (chunk !== null) seen = seen.length === 0 ? chunk : Buffer.concat([seen, chunk]);
    const told = tell(seen);
    if (told === undefined) return;
    socket.off("readable", read);
    timer.cancel();
    onTold(told, seen);
  };
  socket.on("readable", read);
  read(); // There is no event for bytes that were put back.
}
