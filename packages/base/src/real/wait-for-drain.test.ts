import { EventEmitter } from "node:events";
import { expect, it } from "vitest";
import { waitForDrain } from "./wait-for-drain.js";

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
