/** Replaces `node:timers/promises` in the package. The bundler fails if code imports any other name. */
import * as timers from "./globals.ts";

export function setImmediate(): Promise<void> {
  return new Promise((resolve) => timers.setImmediate(resolve));
}

export function setTimeout<T>(ms: number, value: T, options: { ref?: boolean } = {}): Promise<T> {
  return new Promise((resolve) => {
    const timer = timers.setTimeout(resolve, ms, value);
    if (options.ref === false) timer.unref();
  });
}
