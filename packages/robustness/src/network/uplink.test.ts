import { describe, expect, it } from "vitest";
import { SimulatedWorld } from "../world/simulated-world.ts";
import { type Flow, type NetworkConditions, Uplink } from "./uplink.ts";

const MEGABYTE = 1_000_000;

function open(conditions: Partial<NetworkConditions>) {
  const world = new SimulatedWorld(1);
  const fast = { roundTripMs: 0, megabitsPerSecond: 1e6, lossShare: 0 };
  const uplink = new Uplink(world, "m1", { ...fast, ...conditions });
  /** Resolves with the time of the arrival. */
  const send = (flow: Flow, bytes: number): Promise<number> =>
    new Promise((resolve) => flow(bytes, (travelMs) => resolve(world.nowMs + travelMs)));
  const arrivals = (...sent: Promise<number>[]) => world.settle(Promise.all(sent), 60_000);
  return { world, uplink, send, arrivals };
}

describe("Uplink", () => {
  it("delays a small message behind a large one only on the same connection", async () => {
    const { uplink, send, arrivals } = open({ megabitsPerSecond: 20 });
    const [bulk, other] = [uplink.openFlow(), uplink.openFlow()];
    const [, behind, beside] = await arrivals(send(bulk, MEGABYTE), send(bulk, 1), send(other, 1));
    expect(behind).toBeCloseTo(400, 1);
    expect(beside).toBeLessThan(6);
  });

  it("gives two connections half of the bandwidth each", async () => {
    const { uplink, send, arrivals } = open({ megabitsPerSecond: 20 });
    const times = await arrivals(
      send(uplink.openFlow(), MEGABYTE),
      send(uplink.openFlow(), MEGABYTE),
    );
    for (const ms of times) expect(ms).toBeCloseTo(800, -1);
  });

  it("doubles the window in each round trip, and starts again after a pause", async () => {
    const { world, uplink, send, arrivals } = open({ roundTripMs: 100 });
    const flow = uplink.openFlow();
    const timeOfMegabyte = async (): Promise<number> => {
      const startMs = world.nowMs;
      const [atMs = 0] = await arrivals(send(flow, MEGABYTE));
      return Math.round(atMs - startMs);
    };
    expect(await timeOfMegabyte()).toBe(650);
    expect(await timeOfMegabyte()).toBe(150);
    await world.runUntil(world.nowMs + 5_000);
    expect(await timeOfMegabyte()).toBe(650);
  });

  it("delivers a lost message late", async () => {
    const { uplink, send, arrivals } = open({ roundTripMs: 100, lossShare: 1 });
    const [atMs] = await arrivals(send(uplink.openFlow(), 1));
    expect(atMs).toBeCloseTo(350);
  });
});
