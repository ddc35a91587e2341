import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { Clock } from "@sagong/base";
import { expect, it, onTestFinished } from "vitest";
import type { ClusterLayout } from "../layout/layout.ts";
import { hasLeader } from "./readiness.ts";

/** A clock that advances only during pauses. */
function autoAdvancingClock(): Clock {
  let nowMs = 0;
  return {
    wallMs: () => nowMs,
    monotonicMs: () => nowMs,
    schedule: (delayMs, callback) => {
      nowMs += delayMs;
      const immediate = setImmediate(callback);
      return { cancel: () => clearImmediate(immediate) };
    },
  };
}

/** Returns a layout whose member becomes healthy at the request with this number. */
async function layoutHealthyFromRequest(number: number): Promise<ClusterLayout> {
  let requests = 0;
  const server = createServer((_, response) => {
    requests++;
    response.writeHead(requests < number ? 503 : 200).end();
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo; // A listening TCP server always has such an address.
  const members = [{ clientUrl: `http://127.0.0.1:${port}` }];
  return { members } as unknown as ClusterLayout; // Nothing else is read.
}

it("hasLeader() waits for the end of an election, but not for a lost majority", async () => {
  expect(await hasLeader(await layoutHealthyFromRequest(1), autoAdvancingClock())).toBe(true);
  expect(await hasLeader(await layoutHealthyFromRequest(2), autoAdvancingClock())).toBe(true);
  expect(
    await hasLeader(await layoutHealthyFromRequest(Number.POSITIVE_INFINITY), autoAdvancingClock()),
  ).toBe(false);
});
