import { VirtualClock } from "@sagong/base";
import { advanceClock } from "@sagong/insight/fork";
import type { Listener } from "@sagong/node/for-add-ons";
import { expect, it } from "vitest";
import { parseWaitForPort } from "../annotations/index.ts";
import { PortWait, portWaitAnnotations } from "./port-wait.ts";

function startWait(text: string) {
  const clock = new VirtualClock();
  const listeners: Listener[] = [];
  const messages: string[] = [];
  const wait = new PortWait(parseWaitForPort(text), {
    clock,
    accepts: async (port) => listeners.some((one) => one.port === port && one.address === "::"),
    findListeners: async () => listeners,
    onOver: () => messages.push("over"),
    onLate: (message) => messages.push(message),
  });
  wait.start();
  const listen = (address: string, port: number): void =>
    void listeners.push({ protocol: "TCP", address, port });
  return { clock, wait, listen, messages };
}

it.each(["80,3000", "any"])("%s ends soon after the program listens", async (text) => {
  const { clock, wait, listen, messages } = startWait(text);
  listen("127.0.0.1", 9229);
  listen("0:0:0:0:0:0:0:1", 9229);
  await advanceClock(clock, 1_000);
  expect(wait.isOver).toBe(false);
  listen("::", 3000);
  await advanceClock(clock, 200);
  expect([wait.isOver, messages]).toEqual([true, ["over"]]);
});

it("says where the program listens instead", async () => {
  const { clock, wait, listen, messages } = startWait("3000");
  listen("127.0.0.1", 3000);
  await advanceClock(clock, 50_000);
  expect(wait.isOver).toBe(false);
  expect(messages).toEqual([
    "Not ready until it listens on port 3000 of the pod's address: it listens on 127.0.0.1:3000",
  ]);
});

it("ends an optional wait after 30 s, unless it was stopped", async () => {
  const [kept, stopped] = [startWait("any?"), startWait("any?")];
  stopped.wait.stop();
  await advanceClock(kept.clock, 29_000);
  expect(kept.wait.isOver).toBe(false);
  for (const { clock } of [kept, stopped]) await advanceClock(clock, 40_000);
  expect([kept.wait.isOver, stopped.wait.isOver]).toEqual([true, false]);
});

it("refuses a container whose annotation is invalid", () => {
  const container = { name: "c" };
  const metadata = { annotations: { "sagong.dev/wait-for-port": "80,http" } };
  expect(() =>
    portWaitAnnotations({ metadata, spec: { containers: [container] } }, container),
  ).toThrow('annotation sagong.dev/wait-for-port: "http" is invalid, expected any, or ports');
});
