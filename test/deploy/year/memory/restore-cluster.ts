/** Runs the part of a cluster's restore that decides about volumes. */
import { pathToFileURL } from "node:url";
import type { PersistentVolume } from "@sagong/api/gen/core-v1";
import { loadSchema } from "@sagong/api/load-schema";
import { ObjectCodec, STORE_ROOT } from "@sagong/apiserver/storage";
import type { StoreContents } from "@sagong/kv/backup";
import { repositoryRoot } from "../../../support/repository-root.ts";

type FolderOfNode = (name: string) => string | undefined;
interface OwnVolumes {
  readonly LocalVolumes: new (folderOf: FolderOfNode) => {
    of(contents: Pick<StoreContents, "versions">): StoreContents;
    describeMissingFiles(): readonly string[];
  };
}

const MODULE = `${repositoryRoot()}/packages/orchestrator/src/backup/own-volumes.ts`;
const { LocalVolumes } = (await import(pathToFileURL(MODULE).href)) as OwnVolumes; // The package does not export it.
const codec = new ObjectCodec({ schema: loadSchema() });

/** The new servers have the folders of the old ones, so the objects stay as they are. */
export function restoreVolumes(volumes: readonly PersistentVolume[], folderOf: FolderOfNode): void {
  const restored = new LocalVolumes(folderOf);
  const contents = restored.of({
    *versions() {
      for (const volume of volumes) {
        const path = `/persistentvolumes/${volume.metadata.name}`;
        const revisions = { modRevision: 2, createRevision: 2, version: 1, lease: 0n };
        const value = codec.encode(path, volume);
        yield { sub: 0, version: { ...revisions, key: STORE_ROOT + path, value } };
      }
      return 2;
    },
  });
  if (contents.versions().toArray().length !== volumes.length) throw new Error("a volume is lost");
  restored.describeMissingFiles();
}
