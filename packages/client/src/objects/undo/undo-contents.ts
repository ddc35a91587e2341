/**
 * Restores the objects that were deleted with a namespace or a CustomResourceDefinition. Each
 * object is created by a normal request.
 */
import {
  isApiError,
  isReplacingDefinition,
  type KubeObject,
  qualifiedResource,
  type Resource,
} from "@sagong/api";
import type { CustomResourceDefinition } from "@sagong/api/gen/apiextensions-v1";
import { errorText } from "@sagong/base";
import { waitUntilReady } from "../wait-until-ready.ts";
import type { ServerResource } from "../discovery.ts";
import type { ObjectSession } from "../object-session.ts";
import { openPastSession } from "../past-session.ts";
import { listDeletedContents, type FormerObject } from "./deleted-contents.ts";
import { CurrentObjects } from "./current-objects.ts";
import { restoreObject } from "./restore-object.ts";
import type { UndoPlan } from "./undo-object.ts";
import { writeRestored } from "./write-restored.ts";

export interface RestoredItem {
  readonly resource: ServerResource;
  readonly object: KubeObject;
  readonly notes: readonly string[];
  /** The reason why the object could not be restored. */
  readonly fault?: string | undefined;
}

export interface ContentsUndoPlan {
  readonly objects: AsyncIterable<RestoredItem>;
  /** Sentences for the user about objects that are omitted. */
  readonly notes: readonly string[];
  /** The resources that cannot be read, so that their objects are missing. Default: none. */
  readonly unread?: readonly string[];
}

const DEFINITION_TIMEOUT_MS = 10_000;

/** Call this after `undo()`. With `dryRun`, `objects` lists what would be restored. */
export async function undoContents(
  session: ObjectSession,
  undoing: UndoPlan,
  { dryRun }: { readonly dryRun: boolean },
): Promise<ContentsUndoPlan> {
  const { contentsAt, object } = undoing;
  const resources = contentsAt === undefined ? [] : containedResources(session, undoing);
  if (contentsAt === undefined || resources.length === 0)
    return { objects: emptyGenerator(), notes: [] };
  const isNamespace = qualifiedResource(undoing.resource) === "namespaces";
  if (!isNamespace) {
    if (dryRun)
      return { objects: emptyGenerator(), notes: ["its objects are created again after it"] };
    const { signal } = new AbortController();
    const definition = { resource: undoing.resource, namespace: "", name: undoing.key.name };
    await waitUntilReady(session, definition, { timeoutMs: DEFINITION_TIMEOUT_MS, signal });
  }
  const past = await openPastSession(session, String(contentsAt));
  const namespace = isNamespace ? object.metadata.name : undefined;
  const { objects, ...omitted } = await listDeletedContents(past, resources, namespace);
  return { objects: recreateObjects(session, objects, dryRun), ...omitted };
}

async function* emptyGenerator(): AsyncGenerator<never> {}

/** The types whose objects are deleted with a namespace or a definition. Empty for other objects. */
export function containedResources(
  { resources }: ObjectSession,
  { resource, object }: { readonly resource: Resource; readonly object: KubeObject },
): readonly ServerResource[] {
  if (qualifiedResource(resource) === "namespaces") {
    return resources
      .listableResources()
      .filter(({ namespaced, verbs }) => namespaced && verbs.includes("create"));
  }
  if (qualifiedResource(resource) !== "customresourcedefinitions.apiextensions.k8s.io") return [];
  if (isReplacingDefinition(object.metadata.name)) return [];
  const { spec } = object as CustomResourceDefinition; // Only definitions reach this point.
  const version = spec.versions.find(({ served }) => served)?.name;
  if (version === undefined) return [];
  const { plural, kind, singular = "", shortNames = [], categories = [] } = spec.names;
  const path = { group: spec.group, version, resource: plural, kind };
  const names = { singular, shortNames, categories };
  const namespaced = spec.scope === "Namespaced";
  return [{ ...path, ...names, namespaced, verbs: [], subresources: [] }];
}

async function* recreateObjects(
  session: ObjectSession,
  objects: readonly FormerObject[],
  dryRun: boolean,
): AsyncGenerator<RestoredItem> {
  const present = new CurrentObjects(
    session,
    objects.map(({ object }) => object),
  );
  const newUids = new Map<string, string>();
  for (const { resource, object: former } of objects) {
    const remade = await restoreObject(resource, former, present);
    const object = withNewOwnerUids(remade.object, newUids);
    const { notes } = remade;
    if (dryRun) {
      yield { resource, object, notes };
      continue;
    }
    try {
      const options = { dryRun, replaces: true };
      const made = await writeRestored(session, resource, { ...remade, object }, options);
      newUids.set(former.metadata.uid ?? "", made.metadata.uid ?? "");
      yield { resource, object: made, notes };
    } catch (error) {
      if (!isApiError(error)) throw error;
      yield { resource, object, notes, fault: errorText(error) };
    }
  }
}

/** Replaces the uids of owners that were restored. */
function withNewOwnerUids(object: KubeObject, newUids: ReadonlyMap<string, string>): KubeObject {
  const ownerReferences = object.metadata.ownerReferences?.map((owner) => ({
    ...owner,
    uid: newUids.get(owner.uid) ?? owner.uid,
  }));
  return { ...object, metadata: { ...object.metadata, ownerReferences } };
}
