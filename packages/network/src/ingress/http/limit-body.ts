import { Readable } from "node:stream";

/**
 * Passes a body on until it exceeds `bytesMax`. Then `onExceeded` is called, and the result never
 * ends, so that no server takes it for a whole body. The source is read only on demand.
 */
export function limitBody(source: Readable, bytesMax: number, onExceeded: () => void): Readable {
  let left = bytesMax;
  const limited = new Readable({ read: () => void source.resume() });
  source.pause();
  source.on("data", (part: Buffer) => {
    if (left < 0) return; // The rest is dropped until the client has seen the response.
    left -= part.length;
    if (left < 0) onExceeded();
    else if (!limited.push(part)) source.pause();
  });
  source.once("end", () => left >= 0 && limited.push(null));
  source.once("close", () => {
    if (left < 0 || !source.readableEnded) limited.destroy();
  });
  return limited;
}
