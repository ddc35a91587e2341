import { VirtualClock } from "@sagong/base";
import { expect, it, vi } from "vitest";
import { ProbeAnswers } from "./probe-answers.ts";

function setUp() {
  const clock = new VirtualClock();
  const send = vi.fn<() => void>();
  return { clock, send, probes: new ProbeAnswers(clock, send) };
}

it("answers each probe once, after 100 ms at the latest", () => {
  const { clock, send, probes } = setUp();
  probes.onProbe();
  probes.onSent(1_000);
  expect(send).toHaveBeenCalledTimes(0);
  probes.onProbe();
  expect(send).toHaveBeenCalledTimes(1);
  clock.advance(100);
  expect(send).toHaveBeenCalledTimes(2);
  clock.advance(1_000);
  expect(send).toHaveBeenCalledTimes(2);
});

it("delays no answer while a window could be too small", () => {
  const { send, probes } = setUp();
  probes.onProbe();
  probes.onSent(40_000);
  expect(send).toHaveBeenCalledTimes(1);
  probes.onSent(40_000);
  probes.onProbe();
  expect(send).toHaveBeenCalledTimes(2);
});
