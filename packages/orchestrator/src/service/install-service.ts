/** `--service` of `sagong init` and `sagong join`: systemd runs the same command from now on. */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { errorText } from "@sagong/base";
import { replaceFileDurably } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import { runTool } from "@sagong/network/nftables";
import { readMachineRecord } from "../layout/cluster-record.ts";
import { ClusterError } from "../layout/options.ts";
import { CONTINUE_SERVICE_ALONE } from "./continue-service.ts";
import {
  dataDirOf,
  formatUnit,
  SECRETS_FILE,
  SERVICE,
  splitSecrets,
  STOP_SECONDS,
} from "./systemd-unit.ts";

export interface ServiceOptions {
  /** Words after `sagong`. */
  readonly words: readonly string[];
  /** Absolute path. */
  readonly dataDir: string;
}

export interface ServiceDependencies {
  /** Folder for unit files. Default: the folder for the administrator's own units. */
  readonly unitDir?: string;
  /** Runs systemctl. Tests replace it. */
  readonly run?: (program: string, args: readonly string[]) => Promise<string>;
}

export const UNIT_DIR = "/etc/systemd/system";
/**
 * Timeout for systemctl, which waits until a service has stopped. It includes extra time for
 * systemd itself on a slow machine.
 */
const SYSTEMCTL_MS = (STOP_SECONDS + 120) * 1_000;
/** npx deletes the programs in such folders. */
const PASSING_FOLDER = "/_npx/";

/**
 * Writes the unit and starts it. Rejects with `ClusterError`, and then leaves no unit behind.
 * `--force-new-cluster` restarts the existing service instead, because a unit would repeat the flag.
 */
export async function installService(
  { words, dataDir }: ServiceOptions,
  { program, env }: Pick<Io, "program" | "env">,
  { unitDir = UNIT_DIR, run = runWithLongTimeout }: ServiceDependencies = {},
): Promise<string> {
  const path = join(unitDir, SERVICE);
  if (words.includes("--force-new-cluster")) {
    if (!existsSync(path))
      throw new ClusterError(`--force-new-cluster with --service: expected ${path}, found none`);
    await run("sh", ["-euc", CONTINUE_SERVICE_ALONE]);
    return `${SERVICE} starts once with --force-new-cluster. See: journalctl --follow --unit ${SERVICE}\n`;
  }
  if (program.some((word) => word.includes(PASSING_FOLDER))) {
    throw new ClusterError(
      "Cannot use --service with npx, which deletes the program later; run `npm install --global ./sagong-VERSION.tgz`, and then `sagong` without npx",
    );
  }
  if (existsSync(path)) {
    throw new ClusterError(
      `Cannot create ${path}: it exists already; edit it, or run \`sagong uninstall\` first, which deletes this machine's data and volumes`,
    );
  }
  await run("systemctl", ["--version"]).catch((cause: unknown) => {
    throw new ClusterError("Cannot use --service: expected a machine with systemd", { cause });
  });
  const { words: open, secrets } = splitSecrets(words, env);
  const command = [...program, ...open.filter((word) => word !== "--service")];
  const secretsFile = secrets === "" ? undefined : join(unitDir, SECRETS_FILE);
  const unit = formatUnit({ command, workingDir: resolve("."), dataDir, env, secretsFile });
  if (secretsFile) await replaceFileDurably(secretsFile, (file) => file.writeFile(secrets));
  writeFileSync(path, unit, { mode: 0o600, flag: "wx" });
  try {
    await run("systemctl", ["daemon-reload"]);
    await run("systemctl", ["enable", "--now", SERVICE]);
  } catch (cause) {
    // Without this, the next attempt would be refused because the unit exists.
    await run("systemctl", ["disable", "--now", SERVICE]).catch(() => {}); // Fails if it is not enabled.
    removeUnit(unitDir);
    throw new ClusterError(`Cannot start ${SERVICE}: ${errorText(cause)}`, { cause });
  }
  return `
${SERVICE} runs, and starts with this machine.

  output       journalctl --follow --unit ${SERVICE}
  remove it    sagong uninstall
`;
}

/** Whether the folder belongs to a machine of `sagong init` or `sagong join`. */
export function isMachineFolder(dataDir: string): boolean {
  return readMachineRecord(dataDir) !== undefined || existsSync(join(dataDir, "membership.json"));
}

/** The data folder of this machine's service. Undefined if Sagong has not installed a service. */
export function serviceFolder({ unitDir = UNIT_DIR }: ServiceDependencies = {}):
  | string
  | undefined {
  const path = join(unitDir, SERVICE);
  return existsSync(path) ? dataDirOf(readFileSync(path, "utf8")) : undefined;
}

/** Stops the service, and removes its unit. */
export async function removeService({
  unitDir = UNIT_DIR,
  run = runWithLongTimeout,
}: ServiceDependencies = {}): Promise<void> {
  await run("systemctl", ["disable", "--now", SERVICE]);
  removeUnit(unitDir);
  await run("systemctl", ["daemon-reload"]);
}

function removeUnit(unitDir: string): void {
  rmSync(join(unitDir, SECRETS_FILE), { force: true });
  rmSync(join(unitDir, SERVICE));
}

export function runWithLongTimeout(program: string, args: readonly string[]): Promise<string> {
  return runTool(program, args, "", SYSTEMCTL_MS);
}
