/**
 * Turns the content of a release into the objects for the cluster. Pure.
 *
 * - Pods use images by digest.
 * - Pods use numbered copies of ConfigMaps and Secrets, such as `api-secrets-r3`. Changed data thus
 *   replaces the pods, and old pods keep their old data until then.
 * - Pods do not wait for workloads of the release, because the command keeps the order. Otherwise a
 *   failed migration would block the replacement of an old pod.
 * - A Deployment without a strategy ends its only pod first, if that writes to a volume.
 */
import { createHash } from "node:crypto";
import { posix } from "node:path";
import {
  parseWaitFor,
  SERVICE_REVISION,
  TEMPLATE_DIGEST,
  WAIT_FOR,
  waitForText,
} from "@sagong/addons/annotations";
import type { KubeObject } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import { RELEASED_BY } from "@sagong/api/extensions";
import type { Deployment } from "@sagong/api/gen/apps-v1";
import type {
  Container,
  PersistentVolumeClaim,
  PodSpec,
  PodTemplateSpec,
  Volume,
} from "@sagong/api/gen/core-v1";
import type { ObjectMeta } from "@sagong/api/gen/meta-v1";
import { errorText } from "@sagong/base";
import { CommandError } from "@sagong/client/session";
import { writtenPlaces } from "../../project/handover/written-places.ts";
import {
  groupKind,
  isFoundation,
  isMigration,
  isWorkload,
  objectId,
  objectName,
  podTemplateOf,
  withPodTemplate,
} from "../../project/object-kinds.ts";
import { isCompose, type Release, type ReleaseContent } from "./release.ts";
import { configId } from "./release-content.ts";

export interface RenderedObject {
  readonly id: string;
  readonly object: KubeObject;
  /** The name that the user knows: a Compose service, or else `deployment/web`. */
  readonly title: string;
  /** Ids of the release's workloads that this one waits for. */
  readonly waitsFor: readonly string[];
  /** Whether the object is a numbered copy. */
  readonly isCopy: boolean;
}

type Rename = (kind: "ConfigMap" | "Secret", name: string) => string;

const DIGEST_LENGTH = 16;

export function renderRelease(
  release: Pick<Release, "number" | "content">,
  namespace: string,
): readonly RenderedObject[] {
  const { objects, versions } = release.content;
  const rendered = objects.flatMap((object): readonly Omit<RenderedObject, "id">[] => {
    const plain = { object, title: titleOf(object, release.content), waitsFor: [], isCopy: false };
    const template = podTemplateOf(object);
    if (template)
      return [{ ...plain, ...renderPods(withOneWriter(object, objects), template, release) }];
    const version = versions[objectId(object)];
    if (version === undefined) return [plain];
    const metadata = { ...object.metadata, name: copyName(object.metadata.name ?? "", version) };
    const copy = { ...plain, object: { ...object, metadata }, isCopy: true };
    // Other objects and programs may read the original by its name.
    return isCompose(release.content) ? [copy] : [copy, plain];
  });
  return rendered.map((one) => {
    const { metadata } = one.object;
    const labels = { ...metadata.labels, [RELEASED_BY]: namespace };
    const object = { ...one.object, metadata: { ...metadata, labels } };
    return { ...one, id: objectId(object), object: isFoundation(object) ? one.object : object };
  });
}

export function titleOf(object: KubeObject, { services }: ReleaseContent): string {
  const name = object.metadata.name ?? "";
  if (object.kind === "PersistentVolumeClaim") return `volume ${name}`;
  const service =
    podTemplateOf(object) && Object.hasOwn(services, name) ? services[name] : undefined;
  return service ?? objectName(object);
}

/** The digest in the metadata of a released pod or template. */
export function templateDigestOf(metadata: ObjectMeta | undefined): string | undefined {
  return metadata?.annotations?.[SERVICE_REVISION] ?? metadata?.annotations?.[TEMPLATE_DIGEST];
}

const copyName = (name: string, version: number): string => `${name}-r${version}`;

/** By default, a Deployment starts its new pod beside the old one. NFS and some claims allow that. */
function withOneWriter(object: KubeObject, objects: readonly KubeObject[]): KubeObject {
  const { spec, metadata } = object as Deployment; // The kind is checked below.
  if (groupKind(object) !== "Deployment.apps" || (spec?.replicas ?? 1) > 1) return object;
  if (spec?.strategy?.type || spec?.strategy?.rollingUpdate) return object;
  const shared = objects
    .filter((one): one is PersistentVolumeClaim => one.kind === "PersistentVolumeClaim")
    .filter((one) => one.metadata.namespace === metadata.namespace)
    .filter((one) => one.spec?.accessModes?.includes("ReadWriteMany"))
    .map((one) => `${posix.join("claim", metadata.namespace ?? "", one.metadata.name ?? "")}/`);
  const isShared = (place: string) => ["nfs/", ...shared].some((one) => place.startsWith(one));
  if (writtenPlaces(object).every(isShared)) return object;
  return { ...object, spec: { ...spec, strategy: { type: "Recreate" } } } as KubeObject; // A Deployment.
}

function renderPods(
  object: KubeObject,
  { metadata, spec }: PodTemplateSpec,
  { number, content }: Pick<Release, "number" | "content">,
): Pick<RenderedObject, "object" | "waitsFor"> {
  const { [WAIT_FOR]: text = "", ...others } = metadata?.annotations ?? {};
  const peers = content.objects.filter(
    (one) => isWorkload(one) && one.metadata.namespace === object.metadata.namespace,
  );
  const named = (name: string) => peers.filter((one) => one.metadata.name === name);
  const awaited = awaitedBy(object, text);
  const foreign = awaited.filter(({ name }) => named(name).length === 0);
  const kept = foreign.length > 0 ? { ...others, [WAIT_FOR]: waitForText(foreign) } : others;
  const rename: Rename = (kind, name) => {
    const version = content.versions[configId(object, kind, name)];
    return version === undefined ? name : copyName(name, version);
  };
  const pod = spec ? { spec: renderPodSpec(spec, content, rename) } : {};
  const inputs = [objectId(object), isMigration(object) ? number : 0, metadata?.labels, kept, pod];
  const digest = createHash("sha256").update(writeJson(inputs)).digest("hex");
  // `sagong why` recognizes a Compose service by its annotation.
  const key = isCompose(content) ? SERVICE_REVISION : TEMPLATE_DIGEST;
  const annotations = { ...kept, [key]: digest.slice(0, DIGEST_LENGTH) };
  return {
    object: withPodTemplate(object, { metadata: { ...metadata, annotations }, ...pod }),
    waitsFor: awaited.flatMap(({ name }) => named(name).map(objectId)),
  };
}

function awaitedBy(object: KubeObject, text: string): ReturnType<typeof parseWaitFor> {
  try {
    return parseWaitFor(text);
  } catch (error) {
    throw new CommandError(`${objectName(object)}: ${WAIT_FOR}: ${errorText(error)}`);
  }
}

function renderPodSpec(spec: PodSpec, { images }: ReleaseContent, rename: Rename): PodSpec {
  const render = (container: Container): Container => {
    const { image: name = "", env, envFrom } = container;
    const image = Object.hasOwn(images, name) ? images[name]?.reference : undefined;
    return {
      ...container,
      // An image with a digest never changes, so a pod can start without its registry.
      ...(image?.includes("@") ? { image, imagePullPolicy: "IfNotPresent" } : {}),
      ...(env && {
        env: env.map((one) =>
          one.valueFrom ? { ...one, valueFrom: renameIn(one.valueFrom, rename) } : one,
        ),
      }),
      ...(envFrom && { envFrom: envFrom.map((one) => renameIn(one, rename)) }),
    };
  };
  const { containers, initContainers, volumes } = spec;
  return {
    ...spec,
    ...(containers && { containers: containers.map(render) }),
    ...(initContainers && { initContainers: initContainers.map(render) }),
    ...(volumes && { volumes: volumes.map((volume) => renameInVolume(volume, rename)) }),
  };
}

function renameInVolume(volume: Volume, rename: Rename): Volume {
  const { secret, projected } = volume;
  if (secret?.secretName !== undefined)
    return { ...volume, secret: { ...secret, secretName: rename("Secret", secret.secretName) } };
  if (!projected?.sources) return renameIn(volume, rename);
  const sources = projected.sources.map((source) => renameIn(source, rename));
  return { ...volume, projected: { ...projected, sources } };
}

/** Renames the references in fields such as `secretKeyRef`, `configMapRef` and `configMap`. */
function renameIn<T extends object>(source: T, rename: Rename): T {
  const fields = Object.entries(source).map(([field, value]: [string, { name?: string }]) => {
    const [, start] = /^(configMap|secret)(?:Ref|KeyRef)?$/.exec(field) ?? [];
    if (start === undefined || value?.name === undefined) return [field, value];
    const name = rename(start === "secret" ? "Secret" : "ConfigMap", value.name);
    return [field, { ...value, name }];
  });
  return Object.fromEntries(fields) as T; // The fields are the same.
}
