/** Describes how the content of a release differs from the current one. Shows no secret value. Pure. */
import type { KubeObject } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import type { Secret } from "@sagong/api/gen/core-v1";
import { changedFields, type FieldChange, fieldChangeText } from "@sagong/api/patch";
import { formatCount } from "@sagong/base";
import { deletesClaims } from "@sagong/client/objects";
import {
  groupKind,
  holdsData,
  imageNames,
  objectId,
  podTemplateOf,
  templateClaimNames,
} from "../../project/object-kinds.ts";
import { composeFieldChange } from "./compose-changes.ts";
import { isCompose, type ReleaseContent } from "./release.ts";
import { usedConfigIds } from "./release-content.ts";
import { titleOf } from "./render-release.ts";

export interface Change {
  readonly sign: "+" | "~" | "-";
  readonly title: string;
  readonly details: readonly string[];
  /** Id of the changed object. */
  readonly id?: string;
}

export const NO_CONTENT: ReleaseContent = { objects: [], images: {}, versions: {}, services: {} };

/** Maximum number of lines about one object. */
const DETAILS_MAX = 12;
/** Shorter secret values also occur in other settings by chance. */
const SECRET_LENGTH_MIN = 4;
/** Free text that may have the value of a Compose variable, and cannot refer to a Secret. */
const UNPROTECTED_FIELD =
  /^(?:readinessProbe(?:$|\.exec)|lifecycle|(?:spec\.template\.)?metadata\.(?:labels|annotations))/;
/** The fields that also have such values in a release without `hasSecretVariables`. */
const VARIABLE_FIELD = /^(?:env|command|args|data|binaryData)\b/;

export function describeChanges(before: ReleaseContent, after: ReleaseContent): readonly Change[] {
  const old = new Map(before.objects.map((object) => [objectId(object), object]));
  const ids = new Set(after.objects.map(objectId));
  const secrets = secretValues([...before.objects, ...after.objects]);
  const changed = after.objects.flatMap((object): readonly Change[] => {
    const [title, was] = [titleOf(object, after), old.get(objectId(object))];
    const images = imageLines(object, was ? before : NO_CONTENT, after);
    if (!was) return [{ sign: "+", title, details: images, id: objectId(object) }];
    const fields = changedFields(was, object).map((change) =>
      fieldLine(change, secrets, [before, after]),
    );
    const more = fields.length - DETAILS_MAX;
    const details = [
      ...images,
      ...fields.slice(0, DETAILS_MAX),
      ...(more > 0 ? [`and ${formatCount(more, "more field")}`] : []),
      ...restartLines(object, before, after),
    ];
    return details.length > 0 ? [{ sign: "~", title, details, id: objectId(object) }] : [];
  });
  const removed = before.objects
    .filter((object) => !ids.has(objectId(object)) && !holdsData(object))
    .map((object): Change => ({
      sign: "-",
      title: titleOf(object, before),
      details: [],
      id: objectId(object),
    }));
  const services = [before, after].flatMap((content) => Object.values(content.services));
  const isService = ({ title }: Change): number => Number(services.includes(title));
  const all = [...changed, ...removed].toSorted((a, b) => isService(b) - isService(a));
  return [...all, ...volumeChanges(before, after)];
}

function imageLines(
  object: KubeObject,
  before: ReleaseContent,
  after: ReleaseContent,
): readonly string[] {
  return imageNames([object]).flatMap((name) => {
    const [was, is] = [before, after].map(({ images }) => images[name]);
    if (was?.reference === is?.reference) return [];
    const digests = [was, is].flatMap((one) =>
      one ? (/sha256:(\w{12})/.exec(one.sentDigest ?? one.reference)?.[1] ?? "no digest") : [],
    );
    return [`image ${name.split("@")[0]}: ${digests.join(" → ")}`];
  });
}

function restartLines(
  object: KubeObject,
  before: ReleaseContent,
  after: ReleaseContent,
): readonly string[] {
  const changed = new Set(
    usedConfigIds(object).filter(
      (id) => id in before.versions && before.versions[id] !== after.versions[id],
    ),
  );
  return after.objects
    .filter((one) => changed.has(objectId(one)))
    .map((one) =>
      isCompose(after) ? "gets new pods" : `gets new pods, because ${titleOf(one, after)} changes`,
    );
}

/** Hides a setting that contains a secret's value, such as a password in a command. */
function fieldLine(
  change: FieldChange,
  secrets: readonly string[],
  contents: readonly ReleaseContent[],
): string {
  const text = writeJson([change.before, change.after]);
  const hasSecret = secrets.some((secret) => text.includes(JSON.stringify(secret).slice(1, -1)));
  const field = change.field
    .replace(/^spec\.jobTemplate\./, "")
    .replace(/^spec\.template\.spec\.(?:containers\[[^\]]*\]\.)?/, "");
  const isHidden = hasSecret || contents.some((content) => mayHaveVariable(field, content));
  const shown = { ...change, field, ...(isHidden ? { isHidden } : {}) };
  return fieldChangeText(contents.every(isCompose) ? composeFieldChange(shown) : shown);
}

function mayHaveVariable(field: string, content: ReleaseContent): boolean {
  if (!isCompose(content)) return false;
  return (
    UNPROTECTED_FIELD.test(field) || (!content.hasSecretVariables && VARIABLE_FIELD.test(field))
  );
}

/** The values of all Secrets, as text. Long ones come first, because they may contain others. */
export function secretValues(objects: readonly KubeObject[]): readonly string[] {
  return objects
    .filter((object) => groupKind(object) === "Secret")
    .flatMap((secret) => Object.values((secret as Secret).data ?? {})) // The kind determines the type.
    .map((value) => Buffer.from(String(value), "base64").toString("utf8").trim())
    .filter((value) => value.length >= SECRET_LENGTH_MIN)
    .toSorted((a, b) => b.length - a.length);
}

function volumeChanges(before: ReleaseContent, after: ReleaseContent): readonly Change[] {
  const [was, is] = [claimNames(before), claimNames(after)];
  const created = new Set(after.objects.map(({ metadata }) => metadata.name));
  const deleted = new Set(
    before.objects.flatMap((object) => {
      const next = after.objects.find((one) => objectId(one) === objectId(object));
      return deletesClaims(object, next) ? templateClaimNames(object) : [];
    }),
  );
  return [
    ...[...is]
      .filter((name) => !was.has(name) && !created.has(name))
      .map((name): Change => ({ sign: "+", title: `volume ${name}`, details: [] })),
    ...[...was]
      .filter((name) => !is.has(name))
      .map((name): Change => {
        const details = [
          deleted.has(name)
            ? "is deleted with its data, as persistentVolumeClaimRetentionPolicy demands"
            : "is no longer used, but stays with its data",
        ];
        return { sign: "-", title: `volume ${name}`, details };
      }),
  ];
}

/** The claims that pods mount. */
function claimNames({ objects }: ReleaseContent): ReadonlySet<string> {
  const names = objects.flatMap((object) => {
    const { volumes = [] } = podTemplateOf(object)?.spec ?? {};
    const named = volumes.flatMap((one) => one.persistentVolumeClaim?.claimName ?? []);
    return [...templateClaimNames(object), ...named];
  });
  return new Set(names);
}
