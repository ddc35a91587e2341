/**
 * Prepares a pod's volumes as folders below the pod's own folder, which only the pod's processes
 * and the agent can enter. Owns `<podDir>/volumes`.
 */
import { chmodSync, chownSync, existsSync, mkdirSync, realpathSync, statSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import type { Volume } from "@sagong/api/gen/core-v1";
import { inlineVolumeOf, volumeClaimName } from "@sagong/api/types";
import { makePublicFolder } from "../../folder-access.ts";
import { pullCredentials, type SecretCredentials } from "../images/image-pull-secrets.ts";
import { writeDataFolder } from "./atomic-writer.ts";
import { prepareEmptyDir } from "./empty-dir.ts";
import { groupPolicyOf } from "./fs-group.ts";
import { prepareHostPath } from "./host-path.ts";
import { mountNfs, NFS_FOLDER } from "./nfs.ts";
import { linkPersistentVolume, requireLinkedFiles, setLink } from "./persistent-volume.ts";
import { dataFiles, normalizeVolumePath } from "./projected-files.ts";
import { hasSecrets, mountTmpfs } from "./secret-volume.ts";
import { type VolumeContext, VolumeError } from "./volume-context.ts";
import { volumeOwner } from "./volume-owner.ts";

/**
 * Creates or updates every volume of the pod, after the devices of its claims are ready. Resolves
 * with the failures. If a volume fails, the others are still prepared.
 */
export async function prepareVolumes(context: VolumeContext): Promise<readonly VolumeError[]> {
  preparePodDir(context);
  const devices = await catchVolumeError(() => context.sources.requireDevices(context.pod));
  if (devices) return [devices];
  const failures: VolumeError[] = [];
  for (const volume of context.pod.spec?.volumes ?? []) {
    const failure = await catchVolumeError(() => prepare(context, volume));
    if (!failure) continue;
    const { message, details } = failure;
    failures.push(new VolumeError(message, { cause: failure, volume: volume.name, details }));
  }
  return failures;
}

/** Runs the task and returns its `VolumeError`, if any. Rejects with any other error. */
async function catchVolumeError(task: () => Promise<void>): Promise<VolumeError | undefined> {
  try {
    await task();
    return undefined;
  } catch (error) {
    if (error instanceof VolumeError) return error;
    throw error;
  }
}

export interface MountSource {
  /** Path of the volume on this machine. */
  readonly root: string;
  /** Path of the mounted part of the volume. */
  readonly path: string;
}

/** Returns the source of a container's mount. Throws `VolumeError`. */
export function mountSource(
  context: VolumeContext,
  volume: Volume,
  subPath: string | undefined,
): MountSource {
  const dir = volume.hostPath?.path ?? volumeDir(context, volume);
  const claimName = volumeClaimName(context.pod, volume);
  if (claimName !== undefined) requireLinkedFiles(context, { claimName, link: dir });
  const root = isLinkedVolume(volume) ? realpathSync(dir) : dir;
  if (!subPath) return { root, path: root };
  const path = join(root, normalizeVolumePath(subPath));
  if (existsSync(path)) {
    assertInsideVolume(root, path);
    return { root, path };
  }
  if (!volume.emptyDir && !volume.hostPath && !isLinkedVolume(volume)) {
    throw new VolumeError(`subPath "${subPath}" is not in volume "${volume.name}"`);
  }
  makeSubPathFolders(root, path);
  return { root, path };
}

/** Whether the pod's folder only contains a link to the volume. If so, the node does not own the files. */
function isLinkedVolume({ persistentVolumeClaim, ephemeral, csi, nfs }: Volume): boolean {
  return [persistentVolumeClaim, ephemeral, csi, nfs].some((source) => source !== undefined);
}

/**
 * Creates the missing folders of `path` with the mode and group of the volume (the kubelet's
 * SafeMakeDir).
 */
function makeSubPathFolders(root: string, path: string): void {
  if (existsSync(path)) return;
  makeSubPathFolders(root, dirname(path));
  assertInsideVolume(root, dirname(path));
  mkdirSync(path);
  const { mode, gid } = statSync(root);
  if (gid !== statSync(path).gid) chownSync(path, -1, gid);
  chmodSync(path, mode & 0o7777); // The umask would restrict the mode of a new folder.
}

/** Throws if the path leaves the volume: the pod may have created a link there. */
function assertInsideVolume(root: string, path: string): void {
  const there = relative(realpathSync(root), realpathSync(path));
  if (there === ".." || there.startsWith("../"))
    throw new VolumeError(`subPath "${relative(root, path)}" leaves its volume`);
}

/**
 * Creates the pod's folder. Other users may traverse the parent folder, but may not enter the pod's
 * own folder. Existing folders are not changed, because processes that an older agent started are
 * not in the pod's group.
 */
function preparePodDir({ podDir, podGroup }: VolumeContext): void {
  const volumes = join(podDir, "volumes");
  if (existsSync(volumes)) return;
  mkdirSync(podDir, { recursive: true });
  if (podGroup !== undefined) {
    chmodSync(dirname(podDir), 0o711);
    chownSync(podDir, -1, podGroup);
  }
  chmodSync(podDir, podGroup === undefined ? 0o700 : 0o710);
  makePublicFolder(volumes);
}

async function prepare(context: VolumeContext, volume: Volume): Promise<void> {
  const dir = volumeDir(context, volume);
  // A host process without its own group runs as the agent's user and can read all files.
  const { podGroup, pod, isIsolated } = context;
  const group = podGroup === undefined && !isIsolated ? undefined : groupPolicyOf(pod);
  if (volume.hostPath) return prepareHostPath(volume.hostPath);
  if (volume.emptyDir) return prepareEmptyDir(context, volume.emptyDir, { dir, group });
  const claimName = volumeClaimName(pod, volume);
  if (claimName !== undefined) {
    const isReadOnly = volume.persistentVolumeClaim?.readOnly ?? false;
    return linkPersistentVolume(context, { claimName, link: dir, isReadOnly, group });
  }
  const { csi, nfs, name } = volume;
  if (csi) {
    const inline = inlineVolumeOf(pod, { name, csi });
    const { podDir } = context;
    const request = { pod, podDir, volume: inline, isReadOnly: inline.isReadOnly, group };
    return setLink(dir, await context.sources.mountCsi(request));
  }
  if (nfs) {
    const target = join(dirname(dir), NFS_FOLDER, name);
    await mountNfs(nfs, { target, options: [] });
    return setLink(dir, target);
  }
  if (volume.image) {
    const { image: source } = volume;
    const credentials = async (): Promise<readonly SecretCredentials[]> =>
      (await pullCredentials(pod, source.reference ?? "", context.sources)).credentials;
    return context.sources.unpackImage({ source, folder: dir, credentials });
  }
  const files = await dataFiles(context, volume);
  const readers = group?.group ?? (context.hasPodUser ? podGroup : undefined);
  if (files && hasSecrets(volume)) await mountTmpfs(context, dir);
  if (files) return writeDataFolder(dir, files, readers, volumeOwner(context, name));
  const type = Object.keys(volume).find((key) => key !== "name") ?? "none";
  throw new VolumeError(
    `volume "${volume.name}" has type ${type}: this node has emptyDir, hostPath, persistentVolumeClaim, ephemeral, csi, nfs, image, configMap, secret, downwardAPI and projected`,
  );
}

export function volumeDir(context: Pick<VolumeContext, "podDir">, volume: Volume): string {
  return join(context.podDir, "volumes", volume.name);
}
