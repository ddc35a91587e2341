/** Waits on streams that may have closed already. A plain listener would then wait forever. */
import type { EventEmitter } from "node:events";

type ClosingStream = EventEmitter & { readonly closed?: boolean };

/** Resolves when the stream accepts more data, or is closed. Leaves no listener behind. */
export function waitForDrain(stream: ClosingStream): Promise<void> {
  return new Promise((resolve) => {
    if (stream.closed) return resolve();
    const done = (): void => {
      stream.off("drain", done).off("close", done);
      resolve();
    };
    stream.on("drain", done).on("close", done);
  });
}

export function waitUntilClosed(stream: ClosingStream): Promise<void> {
  return new Promise((resolve) => {
    if (stream.closed) resolve();
    else stream.once("close", () => resolve());
  });
}
