/** Applies YAML documents like `sagong apply`, or previews that like `sagong plan`. */
import { isApiError, qualifiedResource } from "@sagong/api";
import { loadSchema } from "@sagong/api/load-schema";
import {
  applyOrRecreate,
  formatObjectName,
  type Manifest,
  type ManifestTarget,
  manifestTarget,
  ObjectError,
  type ObjectSession,
  parseManifests,
} from "@sagong/client/objects";
import {
  chainChanges,
  copyCluster,
  type PlannedChange,
  planManifest,
  predictChange,
} from "@sagong/insight/fork";
import type { CreatedObject, CreateRequest, CreateResult } from "../../protocol/actions.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import { FIELD_MANAGER } from "./act-on-object.ts";

type Session = ObjectSession & { readonly signal: AbortSignal };
type Documents = readonly (Manifest | ObjectError)[];
type Step = (target: ManifestTarget) => Promise<Pick<Applied, "outcome" | "changes">>;
type Applied = Exclude<CreatedObject, { readonly outcome: "failed" }>;

export async function createObjects(
  { yaml, namespace, isPlan }: CreateRequest,
  cluster: ClusterAccess,
): Promise<CreateResult> {
  if (typeof yaml !== "string") throw new ObjectError("yaml is no text, expected YAML documents");
  const documents = parseManifests(yaml, "the YAML");
  if (documents.length === 0) throw new ObjectError("the YAML is empty, expected an object");
  const known = await cluster.refresh(); // The documents may use a type that is new.
  // A request runs to its end. The only wait, for the deletion of a job, has its own deadline.
  const { signal } = new AbortController();
  const session = {
    ...known,
    namespace: namespace || known.namespace,
    isNamespaceGiven: false,
    signal,
  };
  return isPlan ? plan(documents, session) : apply(documents, session);
}

async function apply(documents: Documents, session: Session): Promise<CreateResult> {
  const options = {
    schema: loadSchema(),
    fieldManager: FIELD_MANAGER,
    fieldValidation: "Strict",
    dryRun: "none",
  } as const;
  const objects = await forEachDocument(documents, session, async (target) => {
    const { outcome } = await applyOrRecreate(session, target, options);
    return {
      outcome: outcome === "created" || outcome === "unchanged" ? outcome : "changed",
      changes: [],
    };
  });
  return { objects };
}

async function plan(documents: Documents, session: Session): Promise<CreateResult> {
  const schema = loadSchema();
  const newNamespaces = documents.flatMap((one) =>
    one instanceof ObjectError || one.kind !== "Namespace" ? [] : one.object.metadata.name,
  );
  const earlier: PlannedChange[] = [];
  const namespaces = new Set<string>();
  const objects = await forEachDocument(documents, session, async (target) => {
    const isNamespaceNew = newNamespaces.includes(target.namespace);
    const planned = await planManifest(session, target, { schema, isNamespaceNew, earlier });
    const { outcome, changes } = planned;
    earlier.push(planned);
    if (target.namespace !== undefined) namespaces.add(target.namespace);
    return { outcome: outcome === "configured" ? "changed" : outcome, changes };
  });
  const simulated = earlier
    .filter(({ outcome }) => outcome !== "unchanged")
    .map(({ change }) => change);
  if (simulated.length === 0) return { objects };
  const copy = await copyCluster(session, namespaces.size > 0 ? [...namespaces] : undefined);
  return { objects, outcome: await predictChange(copy, chainChanges(simulated)) };
}

/** A refused document does not stop the later ones. */
async function forEachDocument(
  documents: Documents,
  session: Session,
  step: Step,
): Promise<readonly CreatedObject[]> {
  const results: CreatedObject[] = [];
  for (const document of documents) {
    let about = "";
    try {
      if (document instanceof ObjectError) throw document;
      const target = manifestTarget(document, session);
      const { resource, namespace, name } = target;
      about = formatObjectName(resource, name);
      const place = { type: qualifiedResource(resource), namespace, name };
      results.push({ about, place, ...(await step(target)) });
    } catch (error) {
      if (!isApiError(error) && !(error instanceof ObjectError)) throw error;
      results.push({ outcome: "failed", about, message: error.message });
    }
  }
  return results;
}
