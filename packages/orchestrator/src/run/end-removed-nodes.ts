import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { type Clock, formatCount, seededRandom, silentLogger } from "@sagong/base";
import { randomSeed } from "@sagong/base/real";
import type { ClusterLayout } from "../layout/layout.ts";
import { POD_SHUTDOWN_MS } from "../layout/component-commands.ts";
import type { ProgressReporter } from "./progress.ts";

/**
 * Stops the pods on nodes that were dropped since the previous start (`--nodes`). If the previous
 * run was killed, these pods are still running, and no agent manages them.
 */
export async function endRemovedNodes(
  layout: ClusterLayout,
  { clock, progress }: { readonly clock: Clock; readonly progress: ProgressReporter },
): Promise<void> {
  const kept = new Set(layout.nodes.map(({ name }) => name));
  const removed = readdirSync(layout.dataDir).filter(
    (name) =>
      /^node-\d+$/.test(name) &&
      !kept.has(name) &&
      existsSync(join(layout.dataDir, name, "runtime")),
  );
  if (removed.length === 0) return;
  // Loaded on demand, because most starts have no such nodes.
  const { endOrphanedPods } = await import("@sagong/node");
  const around = { clock, logger: silentLogger, random: seededRandom(randomSeed()) };
  for (const name of removed) {
    const dataDir = join(layout.dataDir, name);
    const count = await endOrphanedPods({ dataDir, graceMsMax: POD_SHUTDOWN_MS }, around);
    if (count > 0) progress.say(`Ended ${formatCount(count, "pod")} of ${name}, which was removed`);
  }
}

/** Stops the pods that a restart has left running, if the machine stops before its agent starts. */
export async function endUnmanagedPods(
  { nodes }: ClusterLayout,
  { clock }: { readonly clock: Clock },
): Promise<void> {
  const { removeNode } = await import("@sagong/node");
  const around = { clock, logger: silentLogger, random: seededRandom(randomSeed()) };
  for (const { dataDir } of nodes)
    await removeNode({ dataDir, graceMsMax: POD_SHUTDOWN_MS }, around);
}
