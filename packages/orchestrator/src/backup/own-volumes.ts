/**
 * Volumes of a restored cluster. The volume that a node creates for a claim is a folder in the
 * node's own data folder, and its PersistentVolume contains the path. After a restore into another
 * folder, this path would lead to the files of the original cluster, which may still run.
 *
 * Such volumes move to the folder of the restored cluster before its first start. Files that are
 * already there stay; otherwise no folder is created, so the node starts no pod on an empty volume.
 * All other volumes stay unchanged. An encrypted one keeps its path, which its node then ignores.
 */
import { existsSync, realpathSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { isApiError, type KubeObject } from "@sagong/api";
import type { PersistentVolume } from "@sagong/api/gen/core-v1";
import { loadSchema } from "@sagong/api/load-schema";
import { LOCAL_PROVISIONER, nodeOfVolume, PROVISIONED_BY } from "@sagong/api/types";
import { ObjectCodec, STORE_ROOT } from "@sagong/apiserver/storage";
import type { FoundVersion, StoreContents } from "@sagong/kv/backup";
import { volumeFolder } from "@sagong/node";
import { describeLeftFolder, listClusterFolders } from "./left-volumes.ts";
import { missingFilesAdvice } from "./missing-files-advice.ts";

const VOLUMES = `${STORE_ROOT}/persistentvolumes/`;
/** Maximum number of names that one message lists. */
const NAMES_MAX = 10;

interface LocalVolume {
  readonly claim: string;
  /** Path in the backup. */
  readonly from: string;
  readonly to: string;
}

export class LocalVolumes {
  readonly #folderOfNode: (nodeName: string) => string | undefined;
  readonly #codec = new ObjectCodec({ schema: loadSchema() });
  /** The volumes, indexed by the PersistentVolume's store key. */
  readonly #volumes = new Map<string, LocalVolume>();
  /** The names of volumes that are encrypted at rest. */
  readonly #unreadable = new Set<string>();

  /**
   * `folderOfNode` returns a node's data folder, or undefined if that folder is not inside the
   * cluster's folder.
   */
  constructor(folderOfNode: (nodeName: string) => string | undefined) {
    this.#folderOfNode = folderOfNode;
  }

  /** Returns a backup's contents, with volume paths rewritten for the restored cluster. */
  of(contents: StoreContents): StoreContents {
    return {
      compactRevision: contents.compactRevision,
      versions: () => this.#rewriteVersions(contents.versions()),
      leases: () => contents.leases(),
      users: () => contents.users(),
      roles: () => contents.roles(),
      authState: () => contents.authState(),
    };
  }

  /** Returns messages for the user about volumes without files. Call it after all versions have been read. */
  describeMissingFiles(): readonly string[] {
    const missing = [...this.#volumes.values()].filter(({ to }) => !existsSync(to));
    const places = missing
      .filter(({ from, to }) => from !== to && existsSync(from))
      .map(({ from, to }) => `from ${dirname(from)} to ${dirname(to)}`);
    const sentences: string[] = [];
    if (missing.length > 0) {
      const claims = formatNames(missing.map(({ claim }) => claim).toSorted());
      sentences.push(`A backup contains no files of volumes. ${missingFilesAdvice(claims)}`);
    }
    if (places.length > 0)
      sentences.push(
        `Their former files can be copied while this cluster is stopped: ${formatNames([...new Set(places)])}.`,
      );
    if (this.#unreadable.size > 0)
      sentences.push(
        `The pods of these encrypted volumes may wait for their files, see sagong why: ${formatNames([...this.#unreadable])}.`,
      );
    return sentences;
  }

  /** Returns a message for each volume in the cluster's folder that the backup lacks. */
  describeLeftFolders(dataDir: string): readonly string[] {
    return listClusterFolders(dataDir)
      .filter(({ name }) => !this.#volumes.has(VOLUMES + name) && !this.#unreadable.has(name))
      .map((folder) => `${describeLeftFolder(folder)}.`);
  }

  *#rewriteVersions(versions: Generator<FoundVersion, number>): Generator<FoundVersion, number> {
    let next = versions.next();
    for (; !next.done; next = versions.next()) {
      const { version } = next.value;
      const value = version.key.startsWith(VOLUMES) ? this.#rewriteVolume(version) : version.value;
      yield value === version.value
        ? next.value
        : { ...next.value, version: { ...version, value } };
    }
    return next.value;
  }

  /** Returns undefined for a value that only the API server's keys can open. */
  #decode(path: string, value: Uint8Array): KubeObject | undefined {
    try {
      return this.#codec.decode(path, value);
    } catch (error) {
      if (isApiError(error, "StorageReadError")) return undefined;
      throw error;
    }
  }

  /** Returns the new value of a PersistentVolume. */
  #rewriteVolume({ key, value }: FoundVersion["version"]): Uint8Array {
    const name = key.slice(VOLUMES.length);
    const path = key.slice(STORE_ROOT.length);
    // Only the last version counts.
    this.#volumes.delete(key);
    this.#unreadable.delete(name);
    if (value.length === 0) return value; // A deletion.
    const volume: PersistentVolume | undefined = this.#decode(path, value);
    if (!volume) {
      this.#unreadable.add(name);
      return value;
    }
    const moved = this.#toLocalVolume(volume);
    if (!moved) return value;
    this.#volumes.set(key, moved);
    if (moved.from === moved.to) return value;
    const local = { ...volume.spec?.local, path: moved.to };
    const wanted: PersistentVolume = { ...volume, spec: { ...volume.spec, local } };
    return this.#codec.encode(path, wanted);
  }

  /** Returns undefined if the volume was not created by one of this cluster's nodes. */
  #toLocalVolume(volume: PersistentVolume): LocalVolume | undefined {
    const { metadata, spec } = volume;
    const { name = "", annotations } = metadata;
    const folder = this.#folderOfNode(nodeOfVolume(volume) ?? "");
    const [from, to] = [spec?.local?.path, folder && volumeFolder(folder, name)];
    if (annotations?.[PROVISIONED_BY] !== LOCAL_PROVISIONER || !folder || !from || !to)
      return undefined;
    // A node that joined with a data folder of its own may have the same name.
    if (!from.endsWith(join("/", basename(folder), "volumes", name))) return undefined;
    const { namespace = "", name: claim = "" } = spec?.claimRef ?? {};
    const isHere = isSameFolder(clusterFolder(from), dirname(folder));
    return { claim: `${namespace}/${claim}`, from, to: isHere ? from : to };
  }
}

/**
 * Extracts the cluster's folder from a volume path of the form `<folder>/<node>/volumes/<name>`.
 */
function clusterFolder(path: string): string {
  return dirname(dirname(dirname(path)));
}

/** Whether both paths lead to one folder, for example through a symbolic link. */
function isSameFolder(a: string, b: string): boolean {
  return existsSync(a) && existsSync(b) && realpathSync(a) === realpathSync(b);
}

function formatNames(names: readonly string[]): string {
  const more = names.length - NAMES_MAX;
  const shown = names.slice(0, NAMES_MAX).join(", ");
  return more > 0 ? `${shown} and ${more} more` : shown;
}
