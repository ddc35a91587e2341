import { describe, expect, it, vi } from "vitest";
import { Ledger } from "./ledger.mjs";

/** @param {number} count */
const counter = (count) => ({ metadata: { name: "a-0" }, data: { count: String(count) } });

/** A server that forgets each write, and sends these counts as events. @param {number[]} counts @returns {any} */
const faultyServer = (counts) => ({
  get: async () => counter(0),
  update: async () => {},
  list: async () => ({ metadata: {}, items: [counter(0)] }),
  watch: () => counts.map((count) => ({ object: counter(count) })),
});

describe("Ledger", () => {
  it("finds a lost write, and a watch that stays behind", async () => {
    const fail = vi.fn();
    const ledger = new Ledger(fail);
    const server = faultyServer([]);
    await ledger.write("a", server, 0);
    await ledger.write("a", server, 0);
    await expect(ledger.checkpoint()("a", server)).rejects.toThrow("watch at a");
    expect(fail.mock.calls.flat()).toEqual([
      "lost write: a-0 is 0, expected at least 1",
      "lost write: a lists a-0 as 0, expected 1",
    ]);
  });

  it("finds skipped and repeated events", async () => {
    const fail = vi.fn();
    await new Ledger(fail).watch("a", faultyServer([1, 3, 4, 4]));
    expect(fail.mock.calls.flat()).toEqual([
      "watch at a: a-0 is 3, expected 2",
      "watch at a: a-0 is 4, expected 5",
    ]);
  });
});
