import { VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { RestartBackoff } from "./restart-backoff.ts";

function setup() {
  const clock = new VirtualClock();
  const said: string[] = [];
  const state = { starts: 0, obstacle: undefined as string | undefined };
  const restarts: RestartBackoff = new RestartBackoff({
    name: "a",
    clock,
    report: (message) => said.push(message),
    start: () => {
      state.starts++;
      restarts.onStarted();
    },
    obstacle: () => state.obstacle,
  });
  restarts.onStarted();
  return { clock, said, state, restarts };
}

describe("RestartBackoff", () => {
  it("reports a repeating failure once, and restarts the component every 10 s", () => {
    const { clock, said, state, restarts } = setup();
    for (let i = 0; i < 10; i++) {
      restarts.onExit("a ended", `\n  2026-01-01T00:00:0${i}.000Z no room`);
      clock.advance(10_000);
    }
    expect(state.starts).toBe(10);
    expect(said.filter((text) => text.includes("in 10 s"))).toHaveLength(1);
    expect(said.at(-1)).toBe("a restarted");
    expect(said).toHaveLength(12);
  });

  it("reports each exit of a component that had been healthy", () => {
    const { clock, said, restarts } = setup();
    for (let i = 0; i < 2; i++) {
      clock.advance(60_000);
      restarts.onExit("a ended (SIGKILL)");
    }
    expect(said.filter((text) => text.includes("SIGKILL"))).toHaveLength(2);
  });

  it("delays the restart while a problem such as a full disk prevents it, and reports the problem once", () => {
    const { clock, said, state, restarts } = setup();
    state.obstacle = "the disk is full";
    restarts.onExit("a ended");
    clock.advance(60_000);
    expect(said).toEqual(["a ended; restarting it as soon as this is resolved: the disk is full"]);
    expect(state.starts).toBe(0);
    state.obstacle = undefined;
    clock.advance(2_000);
    expect(state.starts).toBe(1);
    expect(said.at(-1)).toBe("a restarted");
  });

  it("starts nothing after cancel()", () => {
    const { clock, state, restarts } = setup();
    restarts.onExit("a ended");
    restarts.cancel();
    clock.advance(60_000);
    expect(state.starts).toBe(0);
  });
});
