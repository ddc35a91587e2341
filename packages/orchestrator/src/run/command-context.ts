import type { Clock } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import { Progress } from "./progress.ts";

/** The context of a command that shows the progress of its steps. */
export interface CommandContext {
  readonly io: Io;
  readonly clock: Clock;
  readonly progress: Progress;
}

export function commandContext(io: Io): CommandContext {
  const clock = realClock();
  return { io, clock, progress: new Progress(io, clock) };
}
