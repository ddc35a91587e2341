/** Plans YAML documents like `sagong plan`, and applies them like `sagong apply`. */
import { ifFound } from "@sagong/api";
import { loadSchema } from "@sagong/api/load-schema";
import { errorText } from "@sagong/base";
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
import { planManifests } from "@sagong/insight/fork";
import type { Intents } from "../../protocol/actions.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import { encodingNotes } from "./data-notes.ts";
import { FIELD_MANAGER, type Plan, type PlannedStep, type Planning, stepOf } from "./plan.ts";

const DEFINITION_TIMEOUT_MS = 10_000;
/** A request runs to its end. Each wait has its own deadline. */
const { signal } = new AbortController();

export async function planCreation(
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
  const served = manifests.filter((one) => session.resources.byKind(one.apiVersion, one.kind));
  const targets = served.map((manifest) => manifestTarget(manifest, session));
  // The versions are read first, so that no write rests on a newer one than its plan.
  const versions = await Promise.all(
    targets.map((target) => ifFound(session.calls.get(target.resource, keyOfTarget(target)))),
  );
  const { objects, errors, predict } = await planManifests({ ...session, signal }, served);
  if (errors.length > 0) throw new ObjectError(errors.map((error) => errorText(error)).join("; "));
  const steps = targets.map((target, index) => {
    const { changes = [], isRecreated } = objects[index] ?? {};
    const found = { ...target, key: keyOfTarget(target), current: versions[index] };
    const step = stepOf(found, changes, (writer) => apply(writer, target));
    const notes = isRecreated ? ["it is deleted and created again"] : [];
    return { ...step, notes: [...notes, ...encodingNotes(found.current, target.object)] };
  });
  const others = manifests.filter((one) => !served.includes(one));
  return { steps: [...steps, ...others.map((one) => planNewKind(one, targets, session))], predict };
}

/** Throws `ObjectError` unless one of the targets defines the manifest's kind. */
function planNewKind(
  manifest: Manifest,
  targets: readonly ManifestTarget[],
  session: ObjectSession,
): PlannedStep {
  const { apiVersion, kind } = manifest;
  const [, version = ""] = apiVersion.split("/");
  const definitions = targets.filter(
    ({ resource }) => resource.kind === "CustomResourceDefinition",
  );
  const defined = definitions.flatMap((definition) => containedResources(session, definition));
  const resources = new ResourceMap(defined.map((one) => ({ ...one, version })));
  const target = manifestTarget(manifest, { ...session, resources });
  const step = stepOf({ ...target, key: keyOfTarget(target) }, [], async (writer) => {
    for (const definition of definitions) {
      const awaited = { ...definition, namespace: "" };
      await waitUntilReady(writer, awaited, { timeoutMs: DEFINITION_TIMEOUT_MS, signal });
    }
    await apply(writer, target);
  });
  return { ...step, notes: [`the server can check it only after it knows the kind ${kind}`] };
}

function apply(session: ObjectSession, target: ManifestTarget): Promise<unknown> {
  return applyOrRecreate({ ...session, signal }, target, {
    schema: loadSchema(),
    fieldManager: FIELD_MANAGER,
    fieldValidation: "Strict",
    dryRun: "none",
  });
}
