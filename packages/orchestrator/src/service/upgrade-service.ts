/** `sagong upgrade --service`: restarts this machine's service with today's unit. Pods keep running. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { delay } from "@sagong/base";
import { replaceFileDurably } from "@sagong/base/real";
import { clusterProcess } from "../layout/data-dir-lock.ts";
import { readKeptFlags } from "../layout/kept-flags.ts";
import { ClusterError, type Protection } from "../layout/options.ts";
import type { StepDependencies } from "../step-dependencies.ts";
import { runWithLongTimeout, serviceFolder, UNIT_DIR } from "./install-service.ts";
import { SERVICE, upgradeUnit } from "./systemd-unit.ts";

const READY_MS = 300_000;
const POLL_MS = 250;

/** `script` is the path of this program. Resolves when the machine is ready. */
export async function upgradeService(
  script: string,
  protection: Protection,
  dependencies: StepDependencies,
): Promise<void> {
  const { say } = dependencies;
  const dataDir = process.getuid?.() === 0 ? serviceFolder() : undefined;
  if (dataDir === undefined)
    throw new ClusterError(
      "--service: expected root, on a machine of `sagong init --service` or `sagong join --service`",
    );
  const path = join(UNIT_DIR, SERVICE);
  const unit = upgradeUnit(readFileSync(path, "utf8"), script, protection);
  await replaceFileDurably(path, (file) => file.writeFile(unit));
  await systemctl("daemon-reload");
  await systemctl("restart", SERVICE);
  await waitUntilReady(dataDir, dependencies);
  const actual = readKeptFlags(dataDir);
  for (const flag of ["firewall", "encrypt"] as const) {
    if (protection[flag] && !actual[flag])
      throw new ClusterError(
        `${SERVICE} runs without --${flag}; look for another ExecStart in \`systemctl cat sagong\``,
      );
  }
  say(`${SERVICE} has restarted, and the machine is ready.`);
}

async function waitUntilReady(dataDir: string, { clock, signal }: StepDependencies): Promise<void> {
  const pid = await readMainPid();
  const endMs = clock.monotonicMs() + READY_MS;
  for (;;) {
    const running = clusterProcess(dataDir);
    if (running?.pid === pid && running.isReady) return;
    const hasEnded = pid === 0 || (await readMainPid()) !== pid;
    if (hasEnded || clock.monotonicMs() > endMs) {
      const state = hasEnded ? "has stopped" : `is not ready after ${READY_MS / 1_000} s`;
      throw new ClusterError(`${SERVICE} ${state}; see \`journalctl --unit sagong\``);
    }
    await delay(clock, POLL_MS, signal);
  }
}

/** 0 if the service does not run. */
async function readMainPid(): Promise<number> {
  return Number(await systemctl("show", "--property=MainPID", "--value", SERVICE));
}

function systemctl(...args: readonly string[]): Promise<string> {
  return runWithLongTimeout("systemctl", args);
}
