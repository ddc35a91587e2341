import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { FairQueue } from "./fair-queue.ts";

const COST_MAX = 1_000;
const cost = fc.integer({ min: 1, max: COST_MAX });

function next<T>(queue: FairQueue<T>, costOf: (item: T) => number): T | undefined {
  let served: T | undefined;
  queue.serveNext((item) => costOf((served = item)));
  return served;
}

describe("FairQueue", () => {
  it("serves each item once, and the items of one path in their order", async () => {
    const push = fc.record({ client: fc.nat(2), flow: fc.nat(2), cost });
    await fc.assert(
      fc.property(fc.array(fc.option(push, { freq: 3 }), { size: "medium" }), (steps) => {
        const queue = new FairQueue<{ path: string; id: number; cost: number }>();
        const waiting = new Map<string, number[]>();
        const serve = (): void => {
          const item = next(queue, ({ cost }) => cost);
          expect(item?.id).toBe(waiting.get(item?.path ?? "")?.shift());
        };
        for (const [id, step] of steps.entries()) {
          if (step === null && queue.size > 0) serve();
          if (step === null) continue;
          const path = `${step.client}/${step.flow}`;
          waiting.set(path, [...(waiting.get(path) ?? []), id]);
          queue.push([step.client, step.flow], { path, id, cost: step.cost });
        }
        while (queue.size > 0) serve();
        expect([...waiting.values()].flat()).toEqual([]);
      }),
    );
  });

  it("gives busy clients the same cost, whatever their connections and the sizes of their items", async () => {
    const client = fc.record({ connections: fc.integer({ min: 1, max: 30 }), cost });
    await fc.assert(
      fc.property(fc.array(client, { minLength: 2, maxLength: 5 }), (shapes) => {
        const clients = shapes.map((shape) => ({ ...shape, used: 0 }));
        const queue = new FairQueue<() => number>();
        const send = (one: (typeof clients)[number], connection: number): void =>
          queue.push([one, connection], () => {
            one.used += one.cost;
            send(one, connection);
            return one.cost;
          });
        for (const one of clients) for (let i = 0; i < one.connections; i++) send(one, i);
        let gap = 0;
        for (let i = 0; i < 300; i++) {
          queue.serveNext((serve) => serve());
          const used = clients.map((one) => one.used);
          gap = Math.max(gap, Math.max(...used) - Math.min(...used));
        }
        expect(gap).toBeLessThanOrEqual(COST_MAX);
      }),
    );
  });

  it("serves a new owner before a busy one, but gives it nothing for its idle time", () => {
    const queue = new FairQueue<string>();
    for (let i = 0; i < 200; i++) queue.push(["busy"], "b");
    for (let i = 0; i < 100; i++) next(queue, () => 1);
    for (let i = 0; i < 100; i++) queue.push(["new"], "n");
    expect(Array.from({ length: 6 }, () => next(queue, () => 1)).join("")).toBe("nbnbnb");
  });

  it("keeps the debt of an owner that sends one large item at a time", () => {
    const queue = new FairQueue<number>();
    queue.push(["large"], 50);
    for (let i = 0; i < 100; i++) queue.push(["small"], 1);
    expect(next(queue, (size) => size)).toBe(50);
    queue.push(["large"], 50);
    const served = Array.from({ length: 60 }, () => next(queue, (size) => size));
    expect(served.indexOf(50)).toBe(50);
  });

  it("does not starve an old owner although a new one arrives for each turn", () => {
    const queue = new FairQueue<string>();
    for (let i = 0; i < 100; i++) queue.push(["old"], "old");
    const served = Array.from({ length: 100 }, (_, i) => {
      queue.push([i], "new");
      return next(queue, () => 1);
    });
    expect(served.filter((owner) => owner === "old").length).toBeGreaterThan(3);
  });
});
