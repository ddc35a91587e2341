/** Disk usage of pods. Expensive, because all files in their folders are counted. */
import { join } from "node:path";
import type { Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { volumeClaimName } from "@sagong/api/types";
import { type FolderUsage, folderUsage } from "../runtime/folder-usage.ts";
import type { ContainerRuntime } from "../runtime/runtime.ts";
import { type ClaimUsage, claimUsage, type DriverUsage } from "./claim-usage.ts";

export interface PodDisk {
  /** Volumes that belong to the pod, keyed by name. */
  readonly volumes: ReadonlyMap<string, FolderUsage>;
  /** Persistent volumes, keyed by name. Only measured on request. */
  readonly claims?: ReadonlyMap<string, ClaimUsage & { readonly claimName: string }>;
  /** Files that were written outside of volumes, keyed by container name. */
  readonly roots: ReadonlyMap<string, FolderUsage>;
  readonly logs: ReadonlyMap<string, FolderUsage>;
}

/** A pod and the folder with its volumes. */
export interface PodLocation {
  readonly pod: Stored<Pod>;
  readonly podDir: string;
}

/** Keyed by the pod's uid. */
export async function podDisks(
  runtime: ContainerRuntime,
  pods: readonly PodLocation[],
  claims?: { readonly driverUsage: DriverUsage | undefined },
): Promise<ReadonlyMap<string, PodDisk>> {
  const sandboxes = await runtime.listPodSandboxes();
  const containers = await runtime.listContainers();
  const found = new Map<string, PodDisk>();
  for (const { pod, podDir } of pods) {
    const { uid } = pod.metadata;
    const sandbox = sandboxes.find(({ config }) => config.uid === uid);
    const volumes = new Map<string, FolderUsage>();
    const used = new Map<string, ClaimUsage & { readonly claimName: string }>();
    const [roots, logs] = [new Map<string, FolderUsage>(), new Map<string, FolderUsage>()];
    for (const volume of pod.spec?.volumes ?? []) {
      const { name, hostPath, image } = volume;
      if (hostPath || image) continue; // Images belong to the node.
      const claimName = volumeClaimName(pod, volume);
      if (claimName !== undefined) {
        // Persistent volumes do not belong to the pod.
        const path = join(podDir, "volumes", name);
        const usage = claims && (await claimUsage(path, claims.driverUsage));
        if (usage) used.set(name, { ...usage, claimName });
        continue;
      }
      volumes.set(name, await folderUsage(join(podDir, "volumes", name)));
    }
    for (const { name, sandboxId, writableFolder, logPath } of containers) {
      if (sandboxId !== sandbox?.id) continue;
      if (writableFolder !== undefined) roots.set(name, await folderUsage(writableFolder));
      logs.set(name, await folderUsage(logPath));
    }
    found.set(uid, { volumes, roots, logs, claims: used });
  }
  return found;
}

/** The names of these limits in the kubelet's metric. */
export type LocalLimit = "emptydirfs.limit" | "ephemeralpodfs.limit" | "ephemeralcontainerfs.limit";
