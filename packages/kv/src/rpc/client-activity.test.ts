import { VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import { ClientActivity } from "./client-activity.ts";
import type { WatchSession } from "./watch-session.ts";

it("a member is idle one second after the last call, unless a watch stream is open", () => {
  const clock = new VirtualClock();
  const use = new ClientActivity(clock);
  expect(use.isIdle).toBe(true);
  use.recordCall(clock.monotonicMs());
  clock.advance(1_000);
  expect(use.isIdle).toBe(false);
  clock.advance(1);
  expect(use.isIdle).toBe(true);
  // Only the existence of the session matters.
  const session = {} as WatchSession;
  use.watchSessions.add(session);
  expect(use.isIdle).toBe(false);
  use.watchSessions.delete(session);
  expect(use.isIdle).toBe(true);
});
