import type { Clock } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { expect, it } from "vitest";
import { awaitAddressChange, type WatchedAddresses } from "./address-watch.ts";
import { OWN_ADDRESS } from "../layout/network.ts";

const HOME = "198.51.100.7";

/** Watches a machine that has the address `HOME` during each second marked with `+`. */
function simulateAddressWatch(addresses: WatchedAddresses, seconds: string): Promise<string> {
  const real = realClock();
  const end = new AbortController();
  let second = -1;
  const clock: Clock = {
    wallMs: () => real.wallMs(),
    monotonicMs: () => real.monotonicMs(),
    schedule: (_delayMs, callback) =>
      real.schedule(0, () => (++second < seconds.length ? callback() : end.abort("no change"))),
  };
  const isAssigned = (address: string): boolean => address !== HOME || seconds[second] === "+";
  return awaitAddressChange(addresses, { clock, signal: end.signal, isAssigned }).catch(String);
}

it.each([
  [HOME, undefined, "++-----", `This machine no longer has the address ${HOME}`],
  [HOME, undefined, "+----+----+", "no change"],
  [OWN_ADDRESS, HOME, "--+++++", `This machine has the address ${HOME} again`],
  [OWN_ADDRESS, undefined, "+++++++", "no change"],
  ["203.0.113.9", HOME, "+++++++", "no change"],
])(
  "awaitAddressChange() with the address %s, the previous address %s and the samples %s reports: %s",
  async (current, previous, seconds, reason) => {
    expect(await simulateAddressWatch({ current, previous }, seconds)).toBe(reason);
  },
);
