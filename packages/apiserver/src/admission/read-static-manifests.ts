/**
 * Reads webhooks and policies from the `staticManifestsDir` of their plug-ins (KEP-5793). These
 * objects apply from the first request on, so they must not depend on stored objects.
 */
import { readdirSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { type KubeObject, type Resource, type Stored } from "@sagong/api";
import {
  type KindDefinition,
  MUTATING_ADMISSION_POLICY,
  MUTATING_ADMISSION_POLICY_BINDING,
  MUTATING_WEBHOOK_CONFIGURATION,
  readObject,
  VALIDATING_ADMISSION_POLICY,
  VALIDATING_ADMISSION_POLICY_BINDING,
  VALIDATING_WEBHOOK_CONFIGURATION,
  validateCreate,
} from "@sagong/api/kinds";
import type { Schema } from "@sagong/api/schema";
import { FieldErrors } from "@sagong/api/validation";
import { errorText, isRecord, type Logger } from "@sagong/base";
import { readTextFile } from "@sagong/base/text-file";
import { applyDefaults, fromStored, toStored } from "../storage/stored-form.ts";
import type { AdmissionSettings } from "./admission-settings.ts";
import type { Binding, Policy } from "./policies/policy-list.ts";
import { AdmissionSettingsError } from "./settings-error.ts";
import type { Configuration } from "./webhooks/webhook-list.ts";

/** Returns the objects of one kind. */
export type StaticManifests = <T extends KubeObject>(resource: Resource<T>) => readonly Stored<T>[];

type AdmissionObject = Binding & Configuration & Policy;

const SUFFIX = ".static.k8s.io";
const KINDS_OF_PLUGINS: Readonly<Record<string, readonly KindDefinition[]>> = {
  MutatingAdmissionPolicy: [MUTATING_ADMISSION_POLICY, MUTATING_ADMISSION_POLICY_BINDING],
  MutatingAdmissionWebhook: [MUTATING_WEBHOOK_CONFIGURATION],
  ValidatingAdmissionPolicy: [VALIDATING_ADMISSION_POLICY, VALIDATING_ADMISSION_POLICY_BINDING],
  ValidatingAdmissionWebhook: [VALIDATING_WEBHOOK_CONFIGURATION],
};

/** Rejects with `AdmissionSettingsError`. */
export async function readStaticManifests(
  { configurations }: AdmissionSettings,
  schema: Schema,
  logger: Logger,
): Promise<StaticManifests> {
  const all: KubeObject[] = [];
  for (const [plugin, kinds] of Object.entries(KINDS_OF_PLUGINS)) {
    const configuration = configurations?.get(plugin);
    const dir = isRecord(configuration) && configuration["staticManifestsDir"];
    if (!dir) continue;
    logger.info("admission files are read once: restart after a change", { plugin });
    let place = `${plugin}: staticManifestsDir ${JSON.stringify(dir)}`;
    try {
      const manifests = await readFolder(dir);
      const siblings = manifests.map(({ object }) => object);
      for (const { object, source } of manifests) {
        place = `${source}: ${object.kind} "${object.metadata.name}"`;
        all.push(await prepareObject(object, { kinds, schema, siblings }));
      }
    } catch (error) {
      throw new AdmissionSettingsError(`${place}: ${errorText(error)}`);
    }
  }
  return <T extends KubeObject>({ kind }: Resource<T>) =>
    all.filter((one) => one.kind === kind) as Stored<T>[]; // Admission reads no UID or version.
}

async function readFolder(dir: unknown) {
  if (typeof dir !== "string" || !isAbsolute(dir)) throw new Error("expected an absolute path");
  const { parseManifests } = await import("@sagong/client/objects"); // Imported late: few servers need it.
  const paths = readdirSync(dir)
    .filter((name) => /\.(?:json|ya?ml)$/i.test(name))
    .map((name) => join(dir, name));
  return paths
    .toSorted()
    .flatMap((path) => parseManifests(readTextFile(path), path))
    .map((one) => {
      if (one instanceof Error) throw one;
      return one;
    });
}

interface Folder {
  readonly kinds: readonly KindDefinition[];
  readonly schema: Schema;
  readonly siblings: readonly KubeObject[];
}

/** Validates an object, and adds its defaults. */
async function prepareObject(
  tree: KubeObject,
  { kinds, schema, siblings }: Folder,
): Promise<KubeObject> {
  const kind = kinds.find((one) => one.kind === tree.kind);
  if (!kind) throw new Error(`expected ${kinds.map((one) => one.kind).join(" or ")}`);
  const read = readObject(
    { tree, errors: [] },
    { schema, expected: kind, fieldValidation: "Strict" },
  );
  const object = applyDefaults(schema, kind, toStored(schema, kind, read.object));
  await kind.rules.load?.(object, () => Promise.resolve());
  const served = fromStored(kind, object);
  const causes = [
    ...validateCreate({ kind, schema, object }),
    ...checkStaticRules(served, siblings).causes,
  ];
  if (causes.length === 0) return served;
  throw new Error(causes.map(({ field, message }) => `${field}: ${message}`).join(", "));
}

function checkStaticRules(
  { kind, metadata: { name = "" }, spec, webhooks }: AdmissionObject,
  siblings: readonly KubeObject[],
): FieldErrors {
  const errors = new FieldErrors();
  const named = (wanted: string) => siblings.filter(({ metadata }) => metadata.name === wanted);
  const why = "not supported for static manifests";
  if (!name.endsWith(SUFFIX)) errors.invalid("metadata.name", name, `must end with "${SUFFIX}"`);
  if (named(name).filter((one) => one.kind === kind).length > 1)
    errors.duplicate("metadata.name", name);
  if (spec?.paramKind) errors.forbidden("spec.paramKind", why);
  if (spec?.paramRef) errors.forbidden("spec.paramRef", why);
  if (spec?.policyName && !named(spec.policyName).some((one) => one.kind !== kind))
    errors.notFound("spec.policyName", spec.policyName, "expected a policy of the same folder");
  for (const [i, { clientConfig }] of (webhooks ?? []).entries())
    if (clientConfig?.service)
      errors.forbidden(`webhooks[${i}].clientConfig.service`, `${why}; use url`);
  return errors;
}
