/** Network counters of the machine and of pods, per interface (proc(5), /proc/net/dev). */
import type { InterfaceStats } from "@sagong/client/agent";
import { hasOwnNetwork, readProc } from "./proc-files.ts";

/** An interface's counters, including counters that `/stats/summary` omits. */
export interface InterfaceCounters extends InterfaceStats {
  readonly rxPackets: number;
  readonly rxDropped: number;
  readonly txPackets: number;
  readonly txDropped: number;
}

/** Returns all interfaces except loopback. Empty on systems without /proc. */
export function networkStats(text: string = readProc("net/dev")): readonly InterfaceCounters[] {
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

/** Counters of a pod, read through one of its processes. Undefined if it shares the machine's network. */
export function podInterfaces(pid: number | undefined): readonly InterfaceCounters[] | undefined {
  const text = pid !== undefined && hasOwnNetwork(pid) ? readProc(`${pid}/net/dev`) : "";
  return text === "" ? undefined : networkStats(text);
}
