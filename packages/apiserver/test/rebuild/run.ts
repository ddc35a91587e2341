/** The state of one seeded run, which its steps and checks share. */
import type { Random } from "@sagong/base";
import type { ControlPlane, TestServer } from "./control-plane.ts";
import type { Timeline } from "./timeline.ts";

export interface TestRun {
  readonly random: Random;
  readonly plane: ControlPlane;
  timeline: Timeline;
  /** The timeline at the last backup. */
  backup: Timeline | undefined;
  /** A revision that the watch cache has reached since it last listed, per server and resource. */
  readonly cachedSince: Map<TestServer, Map<string, number>>;
  /** The steps so far, for the message of a failure. */
  readonly log: string[];
}

export type Step = (run: TestRun) => Promise<void>;
