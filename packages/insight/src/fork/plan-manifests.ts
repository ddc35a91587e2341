/** Plans several manifests as one change, for `sagong plan` and `sagong mcp`. */
import { isApiError } from "@sagong/api";
import { loadSchema } from "@sagong/api/load-schema";
import { type Manifest, manifestTarget, ObjectError } from "@sagong/client/objects";
import type { InquirySession } from "../inquiry/inquiry-session.ts";
import { chainChanges } from "./changes.ts";
import { copyCluster } from "./copy-cluster.ts";
import { planManifest, type PlannedChange, type PlannedObject } from "./plan-manifest.ts";
import { type Outcome, predictChange } from "./predict-change.ts";

export interface ManifestsPlan {
  /** The valid manifests, in their order. */
  readonly objects: readonly PlannedObject[];
  /** The errors of the others. */
  readonly errors: readonly unknown[];
  /** Simulates the valid manifests on a copy of the cluster. */
  readonly predict: () => Promise<Outcome>;
}

export async function planManifests(
  session: InquirySession & { readonly signal: AbortSignal },
  manifests: readonly Manifest[],
): Promise<ManifestsPlan> {
  const schema = loadSchema();
  const planned: PlannedChange[] = [];
  const errors: unknown[] = [];
  const namespaces = new Set<string>();
  const newNamespaces = new Set(
    manifests.filter(({ kind }) => kind === "Namespace").map(({ object }) => object.metadata.name),
  );
  for (const manifest of manifests) {
    try {
      const target = manifestTarget(manifest, session);
      const isNamespaceNew = newNamespaces.has(target.namespace);
      planned.push(
        await planManifest(session, target, { schema, isNamespaceNew, earlier: planned }),
      );
      if (target.namespace !== undefined) namespaces.add(target.namespace);
    } catch (error) {
      if (!isApiError(error) && !(error instanceof ObjectError)) throw error;
      errors.push(error);
    }
  }
  const changed = planned.filter(({ outcome }) => outcome !== "unchanged");
  return {
    objects: planned.map(({ change: _change, ...one }) => one),
    errors,
    predict: async () =>
      predictChange(
        await copyCluster(session, namespaces.size > 0 ? [...namespaces] : undefined),
        chainChanges(changed.map(({ change }) => change)),
      ),
  };
}
