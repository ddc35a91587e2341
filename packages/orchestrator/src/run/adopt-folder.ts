/**
 * A cluster whose folder was moved or copied since its last start. The volumes that its nodes create
 * for claims are in the folder, and their objects contain absolute paths. After a move these paths lead
 * nowhere, and after a copy they lead to the original's files, which both clusters would change.
 *
 * Before the API server starts, the paths are changed to the folder's present place. The folder of the
 * last start is known from the environment file. Folders of all versions have this file.
 */
import { existsSync, readdirSync, readlinkSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join, sep } from "node:path";
import type { PersistentVolume } from "@sagong/api/gen/core-v1";
import type { ObjectCodec } from "@sagong/apiserver/storage";
import { decodeUtf8, encodeUtf8, errorText, prefixEnd } from "@sagong/base";
import type { EtcdClient, KeyValue } from "@sagong/kv/client";
import { missingFilesAdvice } from "../backup/missing-files-advice.ts";
import { readEnvironmentFile } from "../layout/environment-file.ts";
import type { ClusterLayout } from "../layout/layout.ts";
import { ClusterError } from "../layout/options.ts";
import { waitForStoreReady } from "./readiness.ts";
import type { ClusterDependencies } from "./running-cluster.ts";

export interface FolderMove {
  /** Folder of the last start. */
  readonly from: string;
  readonly to: string;
  /** The only node whose volumes are in the folder. Undefined: all nodes. */
  readonly node?: string | undefined;
}

/**
 * Call this while the store is starting, before the API server starts. Does nothing if the folder
 * has not moved.
 */
export async function migrateMovedFolder(
  layout: ClusterLayout,
  { clock, progress, signal }: Pick<ClusterDependencies, "clock" | "progress" | "signal">,
): Promise<void> {
  const { dataDir: to, members, storePkiDir, machine: node } = layout;
  const from = layout.isKept ? formerFolder(to) : undefined;
  if (from === undefined) return;
  const { withStoreAdmin } = await import("../layout/store-administrator.ts"); // Folders rarely move.
  const missing = await progress.step(`Volumes (their folder was ${from})`, async () => {
    await waitForStoreReady(layout, { clock, signal });
    const endpoints = members.map(({ secureClientUrl }) => secureClientUrl);
    return withStoreAdmin(endpoints, { storePkiDir, clock }, (store) =>
      moveVolumes(store, { from, to, node }),
    );
  });
  if (missing.length === 0) return;
  progress.say(
    `${missingFilesAdvice(missing.join(", "))} You can also stop this cluster, and copy them from ${from}.`,
  );
}

/**
 * Returns the folder in which the cluster last started, or undefined if the folder has not changed.
 */
export function formerFolder(dataDir: string): string | undefined {
  const kubeconfig = readEnvironmentFile(dataDir)?.["KUBECONFIG"];
  const former = kubeconfig === undefined ? dataDir : dirname(kubeconfig);
  const isSame = existsSync(former) && realpathSync(former) === realpathSync(dataDir);
  return former === dataDir || isSame ? undefined : former;
}

/**
 * Rewrites volume paths to point to the new folder, both in the store and in the pods' folders.
 * Resolves with the claims whose files exist only in the former folder. Rejects with `ClusterError`
 * if a volume could still point to an existing cluster's files.
 */
export async function moveVolumes(
  client: EtcdClient,
  move: FolderMove,
): Promise<readonly string[]> {
  const { loadSchema } = await import("@sagong/api/load-schema");
  const { ObjectCodec, STORE_ROOT } = await import("@sagong/apiserver/storage");
  const codec = new ObjectCodec({ schema: loadSchema() });
  const prefix = encodeUtf8(`${STORE_ROOT}/persistentvolumes/`);
  const { kvs } = await client.range({ key: prefix, rangeEnd: prefixEnd(prefix) });
  const missing: string[] = [];
  for (const stored of kvs) {
    const path = decodeUtf8(stored.key).slice(STORE_ROOT.length);
    const volume = decodeVolume(codec, { path, value: stored.value }, move);
    const folder = volume && movedPath(volume, move);
    if (!folder) continue;
    if (!existsSync(folder)) {
      const { namespace, name } = volume.spec?.claimRef ?? {};
      missing.push(`${namespace}/${name}`);
    }
    const local = { ...volume.spec?.local, path: folder };
    const moved: PersistentVolume = { ...volume, spec: { ...volume.spec, local } };
    await replace(client, stored, codec.encode(path, moved));
  }
  for (const name of readdirSync(move.to)) relinkPods(join(move.to, name, "pods"), move);
  return missing;
}

/**
 * Returns undefined for an unreadable volume, provided that it cannot affect another cluster's
 * files.
 */
function decodeVolume(
  codec: ObjectCodec,
  { path, value }: { readonly path: string; readonly value: Uint8Array },
  { from, to }: FolderMove,
): PersistentVolume | undefined {
  try {
    return codec.decode(path, value) as PersistentVolume; // The key guarantees the kind.
  } catch (error) {
    if (!existsSync(from)) return undefined;
    throw new ClusterError(
      `Cannot start the cluster in ${to}: it is a copy of ${from}, and its volumes would stay there, because ${path.slice(1)} cannot be read (${errorText(error)}); start a new cluster with a backup instead: --restore-from`,
    );
  }
}

/** The volume's path in the new folder. Undefined if the volume keeps its path. */
function movedPath(
  { metadata, spec }: PersistentVolume,
  { from, to, node }: FolderMove,
): string | undefined {
  const { path = "" } = spec?.local ?? {};
  const [nodeName, parent, name] = path.startsWith(`${from}${sep}`)
    ? path.slice(from.length + 1).split(sep)
    : [];
  if (nodeName === undefined || parent !== "volumes" || name !== metadata.name) return undefined;
  if (node !== undefined && nodeName !== node) return undefined;
  const moved = join(to, nodeName, parent, name ?? "");
  return existsSync(moved) || existsSync(path) ? moved : undefined;
}

/** Other machines of the control plane may change the volume at the same time. */
async function replace(
  client: EtcdClient,
  { key, modRevision }: KeyValue,
  value: Uint8Array,
): Promise<void> {
  const { Compare, CompareResult, CompareTarget, PutRequest } = await import("@sagong/kv/client");
  const unchanged = Compare.create({
    key,
    target: CompareTarget.MOD,
    result: CompareResult.EQUAL,
    targetUnion: { kind: "modRevision", value: modRevision },
  });
  const put = {
    request: { kind: "requestPut", value: PutRequest.create({ key, value }) },
  } as const;
  const { succeeded } = await client.txn({ compare: [unchanged], success: [put] });
  if (!succeeded)
    throw new ClusterError(`${decodeUtf8(key)} was changed by another machine; start again`);
}

/** Updates the symbolic links through which a restarted pod finds the volumes of its claims. */
function relinkPods(podsDir: string, { from, to }: FolderMove): void {
  if (!existsSync(podsDir)) return;
  for (const uid of readdirSync(podsDir)) {
    const volumes = join(podsDir, uid, "volumes");
    if (!existsSync(volumes)) continue;
    for (const entry of readdirSync(volumes, { withFileTypes: true })) {
      if (!entry.isSymbolicLink()) continue;
      const link = join(volumes, entry.name);
      const target = readlinkSync(link);
      if (!target.startsWith(`${from}${sep}`)) continue;
      rmSync(link);
      symlinkSync(join(to, target.slice(from.length)), link);
    }
  }
}
