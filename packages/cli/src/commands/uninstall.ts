/** `sagong uninstall`: removes a machine's service, pods, network rules and data. */
import { existsSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { seededRandom } from "@sagong/base";
import { randomSeed, realClock, streamLogger } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import { closeDetour, Nftables } from "@sagong/network/nftables";
import { removeTables } from "@sagong/network/proxy";
import { removeNode } from "@sagong/node";
import { defaultStoreFolder } from "@sagong/node/images";
import { unmountBelow } from "@sagong/node/runtime";
import {
  ClusterError,
  isInUse,
  isPortFree,
  listOwnEntries,
  POD_SHUTDOWN_MS,
  readMachineRecord,
  readKeptFlags,
  readRecord,
  removeFirewall,
  removeOwnFiles,
} from "@sagong/orchestrator/parts";
import {
  isMachineFolder,
  removeService,
  type ServiceDependencies,
  serviceFolder,
} from "@sagong/orchestrator/service";
import { runForegroundCommand } from "../cluster/run-cluster.ts";
import { createProgram, parseArguments } from "../command-line.ts";

interface Flags {
  readonly dataDir?: string;
  readonly yes: boolean;
}

const ABOUT = `
The other machines of a cluster expect this one until you run "sagong node remove NAME" on one of them.
Images stay, because all clusters of a machine share them.

Examples:
  sagong uninstall
      the service of init --service or join --service
  sagong uninstall --data-dir ./.sagong-node
      a machine that was started by hand`;

/**
 * The nftables tables that the service proxies of `init` and `join` create. Each table is mapped to
 * a port that is in use while its proxy runs. If the port is in use, the table belongs to a running
 * cluster.
 */
const PROXY_TABLES = { "sagong-6443": 6_443, "sagong-node-10250": 10_250 } as const;

export async function uninstallCommand(
  args: readonly string[],
  io: Io,
  dependencies: ServiceDependencies = {},
): Promise<number> {
  const program = createProgram("sagong uninstall", io)
    .description("Remove the service, pods, network rules and data of this machine (Linux, root).")
    .option("--data-dir <folder>", "data folder of the machine (default: that of its service)")
    .option("--yes", "delete the data without a question", false)
    .addHelpText("after", ABOUT);
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const flags = program.opts<Flags>();
  const ofService = serviceFolder(dependencies);
  const dataDir = resolve(flags.dataDir ?? ofService ?? ".");
  return runForegroundCommand({ command: "uninstall", dataDir }, io, async () => {
    if (flags.dataDir === undefined && ofService === undefined)
      throw new ClusterError("this machine has no service of Sagong, expected --data-dir");
    const hasData = isMachineFolder(dataDir);
    if (!hasData && ofService !== dataDir)
      throw new ClusterError(
        `Cannot remove ${dataDir}: expected the data folder of \`sagong init\` or \`sagong join\``,
      );
    if (hasData && !flags.yes && !(await confirm(dataDir, io)))
      throw new ClusterError(`nothing was removed: expected the answer "yes", or --yes`);
    if (ofService === dataDir) await removeService(dependencies);
    if (!hasData) return io.out(`Removed the service, which has no data in ${dataDir}.\n`);
    if (isInUse(dataDir))
      throw new ClusterError(`Cannot remove ${dataDir}: it is in use; stop it with Ctrl-C first`);
    await removeLeftovers(dataDir, io);
    if (readKeptFlags(dataDir).firewall) await removeFirewall();
    const kind = readMachineRecord(dataDir) ? "machine" : "node";
    for (const name of listOwnEntries(dataDir, kind)) await unmountBelow(join(dataDir, name));
    const kept = removeOwnFiles(dataDir, kind);
    const what = kept.length === 0 ? dataDir : `the data in ${dataDir}`;
    io.out(`Removed ${what}, and everything that this machine had for it.\n`);
    if (kept.length > 0) io.out(`Kept what Sagong did not make: ${kept.join(", ")}\n`);
    const images = defaultStoreFolder(io.env);
    if (existsSync(images)) io.out(`Images stay in ${images}: other clusters may use them.\n`);
  });
}

async function confirm(dataDir: string, { err, stdin }: Io): Promise<boolean> {
  const volumes = [join(dataDir, "volumes"), join(dataDir, "node", "volumes")]
    .filter((folder) => existsSync(folder))
    .flatMap((folder) => readdirSync(folder).map((name) => `  ${join(folder, name)}\n`));
  if (volumes.length > 0)
    err(
      `These volumes may have no other copy. To keep one, first move it out of ${dataDir}:\n${volumes.join("")}`,
    );
  err(`Delete ${dataDir} with all data in it? Type yes to delete: `);
  for await (const chunk of stdin) return Buffer.from(chunk).toString("utf8").trim() === "yes";
  return false;
}

/** Removes the leftovers of a machine that was killed. An orderly stop leaves none. */
async function removeLeftovers(dataDir: string, { err }: Io): Promise<void> {
  const clock = realClock();
  const logger = streamLogger({ level: "warn", clock, write: err });
  const around = { clock, logger, random: seededRandom(randomSeed()) };
  for (const node of [dataDir, join(dataDir, "node")])
    await removeNode({ dataDir: node, graceMsMax: POD_SHUTDOWN_MS }, around);
  if (readRecord(dataDir)?.publicPorts) await closeDetour();
  for (const [table, port] of Object.entries(PROXY_TABLES))
    if (await isPortFree(port)) await removeTables(new Nftables(), table);
}
