/** Checks manifests with the rules of the API server, without a cluster. */
import { isApiError, type KubeObject } from "@sagong/api";
import { withLastApplied } from "@sagong/api/managed-fields";
import { realClock } from "@sagong/base/real";
import { openMemoryCluster } from "@sagong/insight/fork";

/** Returns the errors that `apply` would get for the objects in an empty cluster. */
export async function findApplyErrors(objects: readonly KubeObject[]): Promise<readonly string[]> {
  const cluster = await openMemoryCluster({ clock: realClock() });
  const refusals: string[] = [];
  try {
    for (const object of objects) {
      const resource = cluster.registry.catalogue.all.find(({ kind }) => kind === object.kind);
      if (!resource) throw new Error(`the API has no kind ${object.kind}`);
      const metadata = { ...object.metadata, namespace: "default" };
      try {
        await cluster.client.create(resource, withLastApplied({ ...object, metadata }), DRY_RUN);
      } catch (error) {
        if (!isApiError(error)) throw error;
        refusals.push(error.message);
      }
    }
  } finally {
    await cluster.close();
  }
  return refusals;
}

const DRY_RUN = { dryRun: true } as const;
