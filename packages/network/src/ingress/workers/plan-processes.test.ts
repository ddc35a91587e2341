import { describe, expect, it } from "vitest";
import {
  type LoadHistory,
  NO_HISTORY,
  planProcesses,
  type ProcessLoad,
  sharesToMove,
} from "./plan-processes.js";

const load = (utilization: number, connections = 10): ProcessLoad => ({
  utilization,
  connections,
  active: connections,
});

/** Returns the first change in the number of processes, and the seconds until that change. */
function firstChange(loads: readonly ProcessLoad[], processesMax = 4): readonly number[] {
  let history: LoadHistory = NO_HISTORY;
  for (let second = 1; second < 1_000; second++) {
    const plan = planProcesses(history, loads, { elapsedMs: 1_000, processesMax });
    if (plan.change !== 0) return [second, plan.change];
    history = plan.history;
  }
  return [];
}

describe("planProcesses()", () => {
  it("adds a process after two busy seconds, up to the limit", () => {
    expect(firstChange([load(0.8)])).toEqual([2, 1]);
    expect(firstChange([load(0.9), load(0.9)])).toEqual([2, 1]);
    expect(firstChange([load(0.6)])).toEqual([]);
    expect(firstChange([load(1)], 1)).toEqual([]);
    expect(firstChange([load(1), load(1)], 2)).toEqual([]);
  });

  it("adds no process if the new process would get no connections", () => {
    expect(firstChange([load(1, 0)])).toEqual([]);
    expect(firstChange([load(1, 1)])).toEqual([]);
    expect(firstChange([load(1, 2)])).toEqual([2, 1]);
  });

  it("resets the busy time after an idle second", () => {
    const around = { elapsedMs: 1_000, processesMax: 2 };
    const { history } = planProcesses(NO_HISTORY, [load(1)], around);
    expect(history.busyMs).toBe(1_000);
    expect(planProcesses(history, [load(0.1)], around)).toEqual({ change: 0, history: NO_HISTORY });
  });

  it("removes a process after three minutes of low load", () => {
    expect(firstChange([load(0.1), load(0.1)])).toEqual([180, -1]);
    expect(firstChange([load(0.2), load(0.2)])).toEqual([]);
    expect(firstChange([load(0.2), load(0.2), load(0.1)])).toEqual([180, -1]);
    expect(firstChange([load(0)])).toEqual([]);
  });

  it("removes a process despite short load peaks", () => {
    const around = { elapsedMs: 1_000, processesMax: 2 };
    const quiet = planProcesses({ busyMs: 0, quietMs: 60_000 }, [load(0), load(0)], around);
    expect(quiet.history.quietMs).toBe(61_000);
    const peak = planProcesses(quiet.history, [load(0.5), load(0)], around);
    expect(peak.history.quietMs).toBe(58_000);
  });
});

describe("sharesToMove()", () => {
  it("moves connections from a busy process until the load is balanced", () => {
    expect(sharesToMove([load(1), load(0)])).toEqual([0.5, 0]);
    expect(sharesToMove([load(1), load(1), load(0.25)])).toEqual([0.25, 0.25, 0]);
  });

  it("divides the active connections equally between saturated processes", () => {
    expect(sharesToMove([load(1, 30), load(0.97, 10)])).toEqual([1 / 3, 0]);
    expect(sharesToMove([load(1, 17), load(1, 15)])).toEqual([0, 0]);
    expect(sharesToMove([load(1, 0), load(1, 0)])).toEqual([0, 0]);
    expect(sharesToMove([load(0.9, 30), load(0.9, 10)])).toEqual([0, 0]);
  });

  it("moves nothing for small differences, or if no process is busy", () => {
    expect(sharesToMove([load(0.9), load(0.7)])).toEqual([0, 0]);
    expect(sharesToMove([load(0.6), load(0)])).toEqual([0, 0]);
    expect(sharesToMove([load(1)])).toEqual([0]);
  });
});
