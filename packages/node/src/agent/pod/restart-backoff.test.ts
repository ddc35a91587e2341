import { describe, expect, it } from "vitest";
import type { ContainerState } from "../runtime/model/container-state.ts";
import {
  BACKOFF_ANNOTATION,
  CRASHING_SINCE_ANNOTATION,
  crashingSinceMs,
  nextBackoffMs,
  restartDelayMs,
  withoutBackoff,
} from "./restart-backoff.ts";

function exitedState(ranMs: number, backoffMs: number): ContainerState {
  return {
    id: "c",
    sandboxId: "s",
    name: "c",
    attempt: 0,
    image: "",
    phase: "exited",
    createdAtMs: 0,
    startedAtMs: 0,
    finishedAtMs: ranMs,
    exitCode: 1,
    reason: "Error",
    message: undefined,
    logPath: "",
    annotations: { [BACKOFF_ANNOTATION]: String(backoffMs) },
  };
}

describe("the restart backoff", () => {
  it("is zero for the first restart, then doubles from 10 s up to 5 min", () => {
    const delays: number[] = [];
    let backoffMs = nextBackoffMs(undefined);
    for (let restart = 0; restart < 9; restart++) {
      const previous = exitedState(1_000, backoffMs);
      delays.push(restartDelayMs(previous));
      backoffMs = nextBackoffMs(previous);
    }
    const seconds = delays.map((ms) => ms / 1000);
    expect(seconds).toEqual([0, 10, 20, 40, 80, 160, 300, 300, 300]);
  });

  it("resets after ten minutes of running", () => {
    expect(restartDelayMs(exitedState(599_999, 300_000))).toBe(300_000);
    expect(restartDelayMs(exitedState(600_000, 300_000))).toBe(0);
    expect(nextBackoffMs(exitedState(600_000, 300_000))).toBe(10_000);
  });

  it("remembers when the crash loop began, even after an agent restart", () => {
    const first = exitedState(1_000, 0);
    expect(crashingSinceMs(first)).toBe(1_000);
    const later = { ...exitedState(9_000, 10_000), startedAtMs: 8_000 };
    const annotations = { ...later.annotations, [CRASHING_SINCE_ANNOTATION]: "1000" };
    expect(crashingSinceMs(withoutBackoff({ ...later, annotations }))).toBe(1_000);
    const recovered = { ...exitedState(700_000, 10_000), annotations };
    expect(crashingSinceMs(recovered)).toBe(700_000);
  });
});
