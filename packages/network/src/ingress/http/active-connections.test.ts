import { expect, it } from "vitest";
import { ActiveConnections } from "./active-connections.js";

it("ActiveConnections selects a fraction of the active connections, each at most once", () => {
  const active = new ActiveConnections();
  const connections = Array.from({ length: 8 }, () => ({ interval: 0 }));
  const countSelected = () => connections.filter((one) => active.recordRequest(one)).length;
  expect(countSelected()).toBe(0);
  active.beginInterval(0.5);
  expect([countSelected(), countSelected()]).toEqual([4, 0]);
  active.beginInterval(1);
  expect(countSelected()).toBe(8);
  active.beginInterval(0);
  expect(countSelected()).toBe(0);
});

it("ActiveConnections never selects the only connection of a process", () => {
  const active = new ActiveConnections();
  active.beginInterval(0.5);
  expect(active.recordRequest({ interval: 0 })).toBe(false);
});

it("ActiveConnections counts the connections of the last interval", () => {
  const active = new ActiveConnections();
  const [first, second] = [{ interval: 0 }, { interval: 0 }];
  for (const one of [first, second, first]) active.recordRequest(one);
  expect(active.count).toBe(0);
  active.beginInterval(0);
  expect(active.count).toBe(2);
  active.recordRequest(first);
  active.beginInterval(0);
  expect(active.count).toBe(1);
});
