import { assertDefined } from "@sagong/base";
import { expect, it } from "vitest";
import { callStore } from "../history/call-store.ts";
import { SimulatedWorld } from "../world/simulated-world.ts";
import { Cluster } from "./cluster.ts";

const LIMIT_MS = 60_000;

it.each([
  [500, false],
  [2_000, true],
])("a member whose disk stalls for %i ms logs a slow sync: %s", async (stallMs, isLogged) => {
  const world = new SimulatedWorld(1, { keepEvents: 10_000 });
  const cluster = new Cluster({ world, members: 1 });
  await world.settle(cluster.start(), LIMIT_MS);
  const member = assertDefined(cluster.members[0], "there is one");
  const put = () => callStore(member.channel("client"), { kind: "put", key: "a", value: "b" }, {});
  await world.settle(put(), LIMIT_MS);
  member.disk.faults.stalledUntilMs = world.nowMs + stallMs;
  await world.settle(put(), LIMIT_MS);
  expect(world.trace.events.some(({ text }) => text.includes("slow fdatasync"))).toBe(isLogged);
});
