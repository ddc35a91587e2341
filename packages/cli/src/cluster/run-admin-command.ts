/**
 * Shared code for commands that run on one control-plane machine and administer the other machines.
 */
import { resolve } from "node:path";
import { realClock } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import {
  type ControlPlaneAdmin,
  openControlPlaneAdmin,
  type StepDependencies,
} from "@sagong/orchestrator/parts";
import { runForegroundCommand } from "./run-cluster.ts";

export interface AdminCommand {
  /** Command name after `sagong`. */
  readonly command: string;
  /** Data directory of this machine. */
  readonly dataDir: string;
  readonly run: (operator: ControlPlaneAdmin, dependencies: StepDependencies) => Promise<void>;
}

export function runAdminCommand({ command, run, ...flags }: AdminCommand, io: Io): Promise<number> {
  const dataDir = resolve(flags.dataDir);
  const clock = realClock();
  return runForegroundCommand({ command, dataDir }, io, async () => {
    const operator = openControlPlaneAdmin(dataDir, { clock });
    try {
      const say = (sentence: string): void => io.out(`${sentence}\n`);
      await run(operator, { clock, signal: io.signal, say });
    } finally {
      await operator.close();
    }
  });
}
