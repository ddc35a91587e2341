/**
 * Runs the members, the faults and the user's command together. No process outlives this function,
 * and an interruption ends it at any step.
 */
import { errorText } from "@sagong/base";
import { backgroundClock, IS_WINDOWS } from "@sagong/base/real";
import { aborted, type Io, withActivity } from "@sagong/base/terminal";
import { openStores } from "@sagong/orchestrator/stores";
import { LeaderChaos, type LeaderFaultKind } from "@sagong/robustness/chaos";
import { LiveView } from "./live-view.ts";
import type { ChaosOutcome, ChaosSettings } from "./report.ts";
import { startUserCommand } from "./user-command.ts";

/** Shorter than the usual second, so that a run has many elections. */
const ELECTION_TIMEOUT_MS = 400;
/** Windows cannot pause a process. */
const KINDS: readonly LeaderFaultKind[] = IS_WINDOWS
  ? ["kill", "isolate"]
  : ["kill", "pause", "isolate"];

/** Rejects if the members or the command cannot start. */
export async function runChaos(settings: ChaosSettings, io: Io): Promise<ChaosOutcome> {
  const { seed, program, durationMs } = settings;
  const errors: string[] = [];
  const faultsEnd = new AbortController();
  const onCrash = (_: unknown, error: Error): void => {
    errors.push(error.message);
    faultsEnd.abort();
  };
  const storeSettings = { program, electionTimeoutMs: ELECTION_TIMEOUT_MS, onCrash };
  await using stores = await withActivity(io, "Starting three members", () =>
    openStores(storeSettings, io.env, { signal: io.signal }),
  );
  // The members keep this process alive. The clients' last timers must not.
  const clock = backgroundClock();
  const isShared = settings.command.length > 0;
  await using command = isShared
    ? await startUserCommand(settings.command, stores.endpoints, io)
    : undefined;
  void command?.exitCode.then(() => faultsEnd.abort());
  const chaos: LeaderChaos = new LeaderChaos(stores, {
    seed,
    kinds: KINDS,
    isShared,
    clock,
    onFault: (fault) => view.showFault(fault),
  });
  using view = new LiveView(chaos, stores.members, io, clock);
  view.showStart(settings);
  const interrupted = aborted(io.signal);
  const work = async (): Promise<void> => {
    await chaos.injectFaults(durationMs, AbortSignal.any([faultsEnd.signal, io.signal]));
    if (io.signal.aborted) return;
    view.showStep("Checking");
    await chaos.finish();
  };
  await Promise.race([work(), interrupted]).catch((error) => errors.push(errorText(error)));
  const run = await chaos.judge();
  if (command && !faultsEnd.signal.aborted && !io.signal.aborted) view.showWaitForCommand();
  const commandExitCode = await Promise.race([
    command?.exitCode,
    interrupted.then(() => undefined),
  ]);
  return { run, errors: [...errors], commandExitCode, isInterrupted: io.signal.aborted };
}
