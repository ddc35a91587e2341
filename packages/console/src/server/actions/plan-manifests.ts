/** Plans YAML documents like `sagong plan`, and applies them like `sagong apply`. */
import { ifFound } from "@sagong/api";
import { loadSchema } from "@sagong/api/load-schema";
import {
  applyOrRecreate,
  containedResources,
  keyOfTarget,
  type Manifest,
  type ManifestTarget,
  manifestTarget,
  ObjectError,
  type ObjectSession,
  parseManifests,
  ResourceMap,
  waitUntilReady,
} from "@sagong/client/objects";
import {
  chainChanges,
  copyCluster,
  type PlannedChange,
  planManifest,
  predictChange,
} from "@sagong/insight/fork";
import type { Intents } from "../../protocol/actions.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import {
  FIELD_MANAGER,
  orFault,
  type Plan,
  type PlannedStep,
  type Planning,
  stepOf,
} from "./plan.ts";

const DEFINITION_TIMEOUT_MS = 10_000;
/** A request runs to its end. Each wait has its own deadline. */
const { signal } = new AbortController();

export async function planManifests(
  { yaml, namespace }: Intents["create"],
  planning: Planning,
  cluster: ClusterAccess,
): Promise<Plan> {
  if (typeof yaml !== "string") throw new ObjectError("yaml is no text, expected YAML documents");
  const manifests = parseManifests(yaml, "the YAML").map((parsed) => {
    if (parsed instanceof ObjectError) throw parsed;
    return parsed;
  });
  await cluster.refresh(); // The documents may use a type that is new.
  const known = planning.session;
  const session = { ...known, namespace: namespace || known.namespace, isNamespaceGiven: false };
  const targets: ManifestTarget[] = [];
  const earlier: PlannedChange[] = [];
  const planStep = async (manifest: Manifest): Promise<PlannedStep> => {
    const ofNewKind = planForNewKind(manifest, targets, session);
    if (ofNewKind) return ofNewKind;
    const target = manifestTarget(manifest, session);
    const [{ resource }, key] = [target, keyOfTarget(target)];
    const current = await ifFound(session.calls.get(resource, key));
    const isNamespaceNew = earlier.some(({ about }) => about === `namespace/${key.namespace}`);
    const context = { schema: loadSchema(), isNamespaceNew, earlier };
    const planned = await planManifest({ ...session, signal }, target, context);
    earlier.push(planned);
    targets.push(target);
    const step = stepOf({ resource, key, current }, planned.changes, (own) => apply(own, target));
    return { ...step, notes: planned.isRecreated ? ["it is deleted and created again"] : [] };
  };
  const steps: PlannedStep[] = [];
  for (const manifest of manifests) {
    const about = `${manifest.kind} ${manifest.object.metadata.name ?? ""}`;
    steps.push(await orFault({ about }, () => planStep(manifest)));
  }
  if (steps.some(({ fault }) => fault)) return { steps, refusal: "Correct the refused objects." };
  const namespaces = [...new Set(targets.flatMap((target) => target.namespace ?? []))];
  const changes = earlier.flatMap(({ outcome, change }) => (outcome === "unchanged" ? [] : change));
  return {
    steps,
    predict: async () =>
      predictChange(
        await copyCluster(session, namespaces.length > 0 ? namespaces : undefined),
        chainChanges(changes),
      ),
  };
}

/** Undefined unless one of the earlier documents defines the manifest's kind. */
function planForNewKind(
  manifest: Manifest,
  earlier: readonly ManifestTarget[],
  session: ObjectSession,
): PlannedStep | undefined {
  const { apiVersion, kind } = manifest;
  if (session.resources.byKind(apiVersion, kind)) return undefined;
  const [, version = ""] = apiVersion.split("/");
  for (const definition of earlier.filter((one) => one.resource.resource !== "namespaces")) {
    const defined = containedResources(session, definition).map((one) => ({ ...one, version }));
    const resources = new ResourceMap(defined);
    if (!resources.byKind(apiVersion, kind)) continue;
    const target = manifestTarget(manifest, { ...session, resources });
    const step = stepOf({ ...target, key: keyOfTarget(target) }, [], async (own) => {
      const awaited = { ...definition, namespace: "" };
      await waitUntilReady(own, awaited, { timeoutMs: DEFINITION_TIMEOUT_MS, signal });
      await apply(own, target);
    });
    return { ...step, notes: ["the server can check it only after its definition exists"] };
  }
  return undefined;
}

function apply(session: ObjectSession, target: ManifestTarget): Promise<unknown> {
  return applyOrRecreate({ ...session, signal }, target, {
    schema: loadSchema(),
    fieldManager: FIELD_MANAGER,
    fieldValidation: "Strict",
    dryRun: "none",
  });
}
