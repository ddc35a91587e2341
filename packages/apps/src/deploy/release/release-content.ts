/** Turns the manifests of a project into the content of its next release. Pure. */
import type { KubeObject } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { Job } from "@sagong/api/gen/batch-v1";
import type { Secret } from "@sagong/api/gen/core-v1";
import { configNames } from "@sagong/api/types";
import { encodeUtf8 } from "@sagong/base";
import { CommandError } from "@sagong/client/session";
import {
  groupKind,
  isMigration,
  objectId,
  objectName,
  podTemplateOf,
} from "../../project/object-kinds.ts";
import type { ReleaseContent } from "./release.ts";

/** Helm's annotation for objects that belong to one moment of a release. */
const HOOK = "helm.sh/hook";
const RESULT_SECONDS = 60;

/** Removes differences without a meaning, and the hooks that no release runs. Throws `CommandError`. */
export function normalizeObjects(
  objects: readonly KubeObject[],
  namespace: string,
): readonly KubeObject[] {
  const seen = new Set<string>();
  const isReleased = (object: KubeObject): boolean =>
    hooksOf(object)?.some((hook) => /-(?:install|upgrade)$/.test(hook)) ?? true;
  return objects.filter(isReleased).map((given) => {
    const { namespace: own, ...metadata } = given.metadata;
    const object = withLastingResult(
      withoutStringData(own && own !== namespace ? given : { ...given, metadata }),
    );
    if (!metadata.name)
      throw new CommandError(`a ${given.kind} has no metadata.name: expected one`);
    if (seen.has(objectId(object)))
      throw new CommandError(`the project describes ${objectName(object)} twice: expected once`);
    seen.add(objectId(object));
    return object;
  });
}

/**
 * Keeps the hooks of the installation as the current release has them. Charts use such a hook to
 * generate a database's password only once. Others render a hook's Secret only while `lookup` does not
 * find it, and rely on Helm never deleting it.
 */
export function withInstalledHooks(
  objects: readonly KubeObject[],
  before: readonly KubeObject[],
): readonly KubeObject[] {
  const old = new Map(before.map((object) => [objectId(object), object]));
  const isForUpgrades = (object: KubeObject): boolean =>
    hooksOf(object)?.some((hook) => hook.endsWith("-upgrade")) ?? true;
  const ids = new Set(objects.map(objectId));
  return [
    ...objects.map((one) => (isForUpgrades(one) ? one : (old.get(objectId(one)) ?? one))),
    ...before.filter((one) => one.kind === "Secret" && hooksOf(one) && !ids.has(objectId(one))),
  ];
}

/** For example `pre-install` and `pre-upgrade`. Undefined for an ordinary object. */
export function hooksOf({ metadata }: KubeObject): readonly string[] | undefined {
  return metadata.annotations?.[HOOK]?.split(",").map((hook) => hook.trim());
}

/** Gives the release's number to the ConfigMaps and Secrets of pods whose data is new. */
export function configVersions(
  objects: readonly KubeObject[],
  number: number,
  before: ReleaseContent | undefined,
): ReleaseContent["versions"] {
  const used = new Set(objects.flatMap(usedConfigIds));
  const old = new Map(before?.objects.map((object) => [objectId(object), object]));
  // A program fills an empty one later, so pods must see the original.
  const configs = objects.filter((one) => used.has(objectId(one)) && dataOf(one).length > 0);
  return Object.fromEntries(
    configs.map((object) => {
      const [id, was] = [objectId(object), old.get(objectId(object))];
      const isSame = was !== undefined && equalTrees(dataOf(was), dataOf(object));
      return [id, (isSame ? before?.versions[id] : undefined) ?? number];
    }),
  );
}

/** The ids of the ConfigMaps and Secrets that the object's pods use. */
export function usedConfigIds(object: KubeObject): readonly string[] {
  const { configMaps, secrets } = configNames(podTemplateOf(object) ?? {});
  return [
    ...configMaps.map((name) => configId(object, "ConfigMap", name)),
    ...secrets.map((name) => configId(object, "Secret", name)),
  ];
}

export function configId(user: KubeObject, kind: "ConfigMap" | "Secret", name: string): string {
  return objectId({ kind, metadata: { ...user.metadata, name } });
}

/** The fields with data, unless they are empty. */
function dataOf(object: KubeObject): readonly unknown[] {
  const { data, binaryData, type } = object as Secret & { readonly binaryData?: object }; // Both kinds.
  return Object.keys({ ...data, ...binaryData }).length === 0 ? [] : [data, binaryData, type];
}

/** The command must see how a migration has ended, before the cluster deletes it. */
function withLastingResult(object: KubeObject): KubeObject {
  const { spec } = object as Job; // The kind is checked below.
  const seconds = spec?.ttlSecondsAfterFinished ?? RESULT_SECONDS;
  if (!isMigration(object) || seconds >= RESULT_SECONDS) return object;
  return { ...object, spec: { ...spec, ttlSecondsAfterFinished: RESULT_SECONDS } } as KubeObject; // A Job.
}

/** `apply` never removes a key that was written through `stringData`. */
function withoutStringData(object: KubeObject): KubeObject {
  const { stringData, ...secret } = object as Secret; // The kind is checked below.
  if (groupKind(object) !== "Secret" || !stringData) return object;
  const encoded = Object.entries(stringData).map(([key, text]: [string, unknown]) => {
    if (typeof text === "string") return [key, encodeUtf8(text).toBase64()];
    throw new CommandError(
      `${objectName(object)}: stringData.${key} is no string: expected quotes`,
    );
  });
  return { ...secret, data: { ...secret.data, ...Object.fromEntries(encoded) } } as KubeObject; // A Secret.
}
