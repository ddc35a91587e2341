import { expect, it } from "vitest";
import { Lane } from "../fairness/client.ts";
import { StepDriver } from "../state/step-driver.ts";
import { ClientsFixture } from "../testing/clients-fixture.ts";
import { StateFixture } from "../testing/state-fixture.ts";
import { finishRange } from "./large-range.ts";

it("finishRange() closes the cursor and runs no further step when the client has left", async () => {
  const client = new AbortController();
  const calls: string[] = [];
  const cursor = {
    byteLength: 0,
    readAhead: () => undefined,
    step: () => {
      if (calls.push("step") === 2) client.abort(new Error("cancelled"));
      return false;
    },
    close: () => void calls.push("close"),
  };
  // Each step takes a whole turn.
  const clock = { monotonicMs: () => 10 * calls.length };
  const driver = new StepDriver({ store: new StateFixture().store, clock, defer: setImmediate });
  const ticket = new ClientsFixture().admit("a:1", Lane.range);
  const limits = { ticket, signal: client.signal, bytesMax: Infinity };
  const finished = finishRange(cursor, driver, limits);
  await expect(finished).rejects.toThrow("cancelled");
  expect(calls).toEqual(["step", "step", "close"]);
});
