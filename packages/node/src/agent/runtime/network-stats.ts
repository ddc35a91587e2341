/** Network counters of the machine, per interface (proc(5), /proc/net/dev). */
import { readFileSync } from "node:fs";
import type { InterfaceStats } from "@sagong/client/agent";

/** Counters of an interface, including those that are not in `/stats/summary`. */
export interface InterfaceCounters extends InterfaceStats {
  readonly rxPackets: number;
  readonly rxDropped: number;
  readonly txPackets: number;
  readonly txDropped: number;
}

/** Returns all interfaces except loopback. Empty on systems without /proc. */
export function networkStats(text: string = readInterfaces()): readonly InterfaceCounters[] {
  return text.split("\n").flatMap((line) => {
    const [, name = "", rest = ""] = /^ *([^ :]+): *(.*)$/.exec(line) ?? [];
    if (name === "" || name === "lo") return [];
    const counts = rest.split(/ +/).map(Number);
    const [rxBytes = 0, rxPackets = 0, rxErrors = 0, rxDropped = 0] = counts;
    const [txBytes = 0, txPackets = 0, txErrors = 0, txDropped = 0] = counts.slice(RECEIVE_COLUMNS);
    const received = { rxBytes, rxPackets, rxErrors, rxDropped };
    return [{ name, ...received, txBytes, txPackets, txErrors, txDropped }];
  });
}

const RECEIVE_COLUMNS = 8;

function readInterfaces(): string {
  try {
    return readFileSync("/proc/net/dev", "latin1");
  } catch {
    return "";
  }
}
