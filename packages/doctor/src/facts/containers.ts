/**
 * Finds out whether containers can run from images. An overlay is mounted and a container is started
 * for real, in a temporary folder on the disk of the data folder.
 */
import { mkdirSync, mkdtempSync } from "node:fs";
import { join } from "node:path";
import type { PodCheckStep } from "@sagong/api/extensions";
import { errorText } from "@sagong/base";
import {
  parseMountTable,
  readMountInfo,
  REMOVE_TREE_SHELL,
  removeTreeSync,
} from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import {
  type ContainerFacts,
  type MachineFacts,
  userNamespaceBlocker,
} from "@sagong/insight/doctor";
import { runTool } from "@sagong/network/nftables";
import {
  findRunc,
  findTool,
  whyCgroupsUnavailable,
  hasOverlay,
  usesCgroupV2,
  isCgroupMount,
  NodeMonitor,
  overlayProbeCommand,
  supportsUserNamespaces,
  userNamespacePrefix,
  parseVersion,
} from "@sagong/node/runtime";
import { nearestExistingPath } from "./machine.ts";

const VERSION_LIMIT_MS = 5_000;
const TRIAL_LIMIT_MS = 30_000;

type ContainerProbeResults = Pick<ContainerFacts, "overlay" | "container" | "untried">;

export async function readContainerFacts(
  dataDir: string,
  { machine, program }: { readonly machine: MachineFacts; readonly program: Io["program"] },
): Promise<ContainerFacts> {
  const runc = await readRunc();
  const hasMonitor = NodeMonitor.isSupported || findTool("conmon") !== undefined;
  const canStart = runc?.version !== undefined && hasMonitor;
  const folder = nearestExistingPath(dataDir);
  const trials: ContainerProbeResults =
    userNamespaceBlocker(machine) || !machine.hasUnshare
      ? {}
      : await runContainerProbes(folder, { machine, program: canStart ? program : undefined });
  return {
    ...trials,
    dataDir,
    folder,
    runc,
    hasMonitor,
    hasOwnUsers: machine.mayMount && (supportsUserNamespaces() || findTool("perl") === undefined),
    groups: readCgroupFacts(),
  };
}

async function readRunc(): Promise<ContainerFacts["runc"]> {
  const path = findRunc();
  if (path === undefined) return undefined;
  return runTool(path, ["--version"], "", VERSION_LIMIT_MS).then(
    (output) => ({ path, version: parseVersion(output) }),
    (error: unknown) => ({ path, error: errorText(error).trim() }),
  );
}

function readCgroupFacts(): ContainerFacts["groups"] {
  const mounts = parseMountTable(readMountInfo()).filter(isCgroupMount);
  return {
    isMounted: mounts.length > 0,
    readOnly: mounts.filter(({ options }) => options.includes("ro")).map(({ folder }) => folder),
    isUnified: usesCgroupV2(),
    obstacle: whyCgroupsUnavailable(),
  };
}

/** Without `program`, no container is started. */
async function runContainerProbes(
  parent: string,
  {
    machine,
    program,
  }: { readonly machine: MachineFacts; readonly program: Io["program"] | undefined },
): Promise<ContainerProbeResults> {
  let folder: string | undefined;
  try {
    folder = mkdtempSync(join(parent, ".sagong-doctor-"));
    for (const name of ["upper", "work"]) mkdirSync(join(folder, name));
  } catch (error) {
    if (folder !== undefined) removeTreeSync(folder);
    return { untried: errorText(error) };
  }
  const entrance = machine.mayMount ? ["unshare", "--mount"] : userNamespacePrefix(folder);
  const run = (...command: readonly string[]): Promise<string> => {
    const [first = "", ...words] = [...entrance, ...command];
    return runTool(first, words, "", TRIAL_LIMIT_MS);
  };
  try {
    const options = ["upperdir=upper", "workdir=work", ...(machine.mayMount ? [] : ["userxattr"])];
    // Mount options cannot contain every character of a path, so the paths are relative to the
    // folder.
    const overlay = await run(
      "sh",
      "-c",
      'cd "$0" && exec "$@"',
      folder,
      ...overlayProbeCommand(...options),
    ).then(
      () => "works" as const,
      () => (hasOverlay() ? ("refused" as const) : ("missing" as const)),
    );
    if (overlay !== "works" || !program) return { overlay };
    const container = await run(...program, "node", "try-container", folder).then(
      (output) => JSON.parse(output) as PodCheckStep, // This program wrote it.
      (error: unknown) => ({ outcome: "failed", message: errorText(error) }) as const,
    );
    return { overlay, container };
  } finally {
    // Only the namespace's root user may enter an overlay's work folder.
    await run("sh", "-c", `${REMOVE_TREE_SHELL}remove_tree "$0"`, folder).catch(() =>
      removeTreeSync(folder),
    );
  }
}
