import { expect, it } from "vitest";
import { AddressLimit } from "./address-limit.ts";

it("AddressLimit delays only the excess calls of one address, and skips those that have left", async () => {
  const limit = new AddressLimit(1);
  const running = new Map<string, () => void>();
  const start = (peer: string, signal = new AbortController().signal): Promise<void> =>
    limit.run(peer, signal, () => new Promise((resolve) => running.set(peer, resolve)));
  const leaving = new AbortController();
  const first = start("a:1");
  const left = start("a:2", leaving.signal);
  const third = start("a:3");
  void start("b:1");
  expect([...running.keys()]).toEqual(["a:1", "b:1"]);

  leaving.abort(new Error("gone"));
  await expect(left).rejects.toThrow("gone");
  running.get("a:1")?.();
  await first;
  await expect.poll(() => [...running.keys()]).toEqual(["a:1", "b:1", "a:3"]);

  running.get("a:3")?.();
  await third;
  void start("a:4");
  void start("a:5");
  expect([...running.keys()].slice(3)).toEqual(["a:4"]);
});
