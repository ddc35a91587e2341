/**
 * Past values of Secrets need the right `get secrets/history`. Other users get placeholders for the
 * values that the Secret no longer has. A write may contain such a placeholder, and so restores the
 * value. The user could then read it, so it must be a value that the user has changed or deleted.
 */
import { forbidden, HIDDEN, hideSecretValues, type KubeObject, SECRETS } from "@sagong/api";
import type { Authorizer } from "@sagong/api/access";
import type { Secret } from "@sagong/api/gen/core-v1";
import type { WriteContext } from "../admission/write-context.ts";
import type { VisibleVersions } from "../registry/visible-versions.ts";
import type { StorageEntry } from "../storage/storage.ts";
import { ALL_CHANGES } from "./history-page.ts";
import type { HistoryReader } from "./past.ts";

/** Placeholders in `data` are in base64, so that every client can read and write them. */
const PLACEHOLDER = /^\*\*\* \(hidden value of revision (\d{1,16})\)$/;
const PLACEHOLDER_CODE = btoa("*** (hidden va").slice(0, 16);
/** Replaces a value in a dry run, which leaves no trace. It is valid for every type of Secret. */
const STAND_IN = "{}";
const READ = { verb: "get", group: "", version: "v1", resource: SECRETS.resource };

/** Returns a function that hides versions of one Secret. Equal values get equal placeholders. */
export function createPastMask(
  present: Secret | undefined,
): <T extends StorageEntry>(stored: T) => T {
  const placeholders = new Map<string, string>();
  const current = new Map(present && valuesOf(present));
  return (stored) => {
    const object = mapValues(stored.object, (field, value) => {
      if (current.get(field) === value) return value;
      const id = `${field} ${value}`;
      return placeholders.getOrInsertComputed(id, () =>
        encode(field, `*** (hidden value of revision ${stored.version})`),
      );
    });
    return { ...stored, object };
  };
}

interface RestoreDependencies {
  readonly past: HistoryReader;
  readonly authorizer: Authorizer;
  readonly visibleVersions: VisibleVersions;
}

/** Replaces placeholders with their values. Rejects with `ApiError` Forbidden. */
export async function restorePastValues(
  secret: Secret,
  { user, dryRun }: Pick<WriteContext, "dryRun" | "user">,
  { past, authorizer, visibleVersions }: RestoreDependencies,
): Promise<KubeObject> {
  if (!valuesOf(secret).some(([field, value]) => revisionIn(field, value))) return secret;
  const { namespace, name = "" } = secret.metadata;
  const asked = { ...READ, namespace, name };
  const mayRead = (await authorizer.decide(user, asked)).verdict === "allow";
  const since = mayRead ? await visibleVersions.firstVisibleVersion(user, asked) : Infinity;
  const mayReadAll = await visibleVersions.mayReadPastSecrets(user, { namespace, name });
  const key = `/${SECRETS.resource}/${namespace}/${name}`;
  const { first, changes } = await past.changes(key, { ...ALL_CHANGES, since });
  const versions = [first, ...changes.map(({ after }) => after)];
  const replaced = versions.filter((_, at) => mayReadAll || changes[at]?.user === user.name);
  return mapValues(secret, (field, value) => {
    const revision = revisionIn(field, value);
    if (!revision) return value;
    const valueIn = (stored: StorageEntry | undefined): string | undefined =>
      stored && new Map(valuesOf(stored.object)).get(field);
    const former = valueIn(versions.find((one) => one?.version === revision));
    if (mayRead && former !== undefined && replaced.some((one) => valueIn(one) === former))
      return dryRun ? encode(field, STAND_IN) : former;
    throw forbidden(
      `${field} of secret ${JSON.stringify(name)} is the hidden value of revision ${revision}, which User ${JSON.stringify(user.name)} cannot restore: expected a value in this secret's history that the user has changed or deleted, or the right to get "secrets/history"`,
    );
  });
}

function encode(field: string, text: string): string {
  return field.startsWith("data.") ? btoa(text) : text;
}

function revisionIn(field: string, value: string): number {
  const isCode = field.startsWith("data.") && value.startsWith(PLACEHOLDER_CODE);
  return Number(PLACEHOLDER.exec(isCode ? Buffer.from(value, "base64").toString() : value)?.[1]);
}

function valuesOf(secret: Secret): readonly (readonly [field: string, value: string])[] {
  const found: [string, string][] = [];
  mapValues(secret, (field, value) => {
    found.push([field, value]);
    return value;
  });
  return found;
}

/** Maps `data`, and the annotations that repeat the manifest or have a placeholder. */
function mapValues(secret: Secret, map: (field: string, value: string) => string): Secret {
  const { data, metadata } = secret;
  const shown = hideSecretValues({ kind: SECRETS.kind, metadata }).metadata.annotations;
  const mapAll = (all: Readonly<Record<string, string>>, one: typeof map): Record<string, string> =>
    Object.fromEntries(Object.entries(all).map(([key, value]) => [key, one(key, value)]));
  const annotations =
    metadata.annotations &&
    mapAll(metadata.annotations, (key, value) =>
      shown?.[key] === HIDDEN || PLACEHOLDER.test(value)
        ? map(`metadata.annotations.${key}`, value)
        : value,
    );
  return {
    ...secret,
    metadata: { ...metadata, ...(annotations && { annotations }) },
    ...(data && { data: mapAll(data, (key, value) => map(`data.${key}`, value)) }),
  };
}
