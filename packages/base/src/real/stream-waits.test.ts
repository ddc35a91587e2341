import { EventEmitter, once } from "node:events";
import { PassThrough } from "node:stream";
import { expect, it } from "vitest";
import { waitForDrain, waitUntilClosed } from "./stream-waits.ts";

it.each(["drain", "close"])(
  "waitForDrain() resolves at %s, and removes its listeners",
  async (event) => {
    const stream = new EventEmitter();
    const waiting = waitForDrain(stream);
    stream.emit(event);
    await waiting;
    expect(stream.eventNames()).toEqual([]);
  },
);

it.each([waitForDrain, waitUntilClosed])(
  "%o resolves if the stream closed earlier",
  async (wait) => {
    const stream = new PassThrough().destroy();
    await once(stream, "close");
    await expect(wait(stream)).resolves.toBeUndefined();
  },
);
