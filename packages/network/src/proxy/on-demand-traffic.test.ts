import { EventEmitter } from "node:events";
import type { Socket } from "node:net";
import { VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import { OnDemandTraffic } from "./on-demand-traffic.ts";

/** Returns an unconnected socket. The test sets its byte counters. */
function createFakeSocket(): Socket & { bytesRead: number } {
  return Object.assign(new EventEmitter(), {
    bytesRead: 0,
    bytesWritten: 0,
    destroyed: false,
  }) as unknown as Socket & { bytesRead: number };
}

it("OnDemandTraffic: data flow marks a service as in use, but idle connections do not", () => {
  const traffic = new OnDemandTraffic(new VirtualClock());
  const client = createFakeSocket();
  traffic.enter("default/web", client).end();
  expect([...traffic.takeUsedServices()]).toEqual(["default/web"]);
  expect([...traffic.takeUsedServices()]).toEqual([]);
  client.bytesRead = 10;
  expect([...traffic.takeUsedServices()]).toEqual(["default/web"]);
  client.emit("close");
  expect(traffic.hasConnections).toBe(false);
  expect([...traffic.takeUsedServices()]).toEqual(["default/web"]);
});

it("OnDemandTraffic: connections wait at most two minutes, with a limit per namespace", async () => {
  const clock = new VirtualClock();
  const traffic = new OnDemandTraffic(clock);
  const waiting: boolean[] = [];
  traffic.onUse((isWaiting) => waiting.push(isWaiting));
  const visit = traffic.enter("default/web", createFakeSocket());
  const first = visit.wait();
  clock.advance(100);
  expect(await first).toBe(true);
  expect(waiting).toEqual([false, true]);
  const last = visit.wait();
  clock.advance(120_000);
  expect(await last).toBe(false);
  visit.end();
  const many = Array.from({ length: 1_025 }, () =>
    traffic.enter("default/web", createFakeSocket()),
  );
  const answers = Promise.all(many.map((one) => one.wait()));
  const other = traffic.enter("shop/web", createFakeSocket()).wait();
  clock.advance(100);
  expect(await other).toBe(true);
  expect((await answers).filter((mayWait) => !mayWait)).toHaveLength(1);
});
