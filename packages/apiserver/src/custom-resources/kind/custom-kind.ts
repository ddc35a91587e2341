/**
 * Creates a KindDefinition for one version of a custom resource, from its CustomResourceDefinition
 * (k8s.io/apiextensions-apiserver pkg/registry/customresource).
 */
import { ApiError, apiVersionOf, type KubeObject } from "@sagong/api";
import type {
  CustomResourceDefinition,
  CustomResourceDefinitionVersion,
  SelectableField as OfferedField,
} from "@sagong/api/gen/apiextensions-v1";
import { evaluatePath, parseRelaxedPath, valueText } from "@sagong/api/json-path";
import {
  COLLECTION_VERBS,
  type CustomKindDetails,
  type KindDefinition,
  clientOwnedStrategy,
  type KindValidationRules,
  statusSubresource,
  type StoredVersions,
  type WriteStrategy,
  type Subresource,
  type WithSpecAndStatus,
} from "@sagong/api/kinds";
import { compareVersions, qualifiedNameErrors } from "@sagong/api/meta";
import type { Schema } from "@sagong/api/schema";
import type { SelectableField } from "@sagong/api/selectors";
import { type CustomSchema, loadSchemaRules } from "@sagong/api/structural";
import { isStandardFinalizer } from "@sagong/api/validation";
import { columnsOf } from "./custom-columns.ts";
import { customDocuments } from "./custom-documents.ts";
import { checkReplicas, customScale } from "./custom-scale.ts";
import { parseCustomObject } from "./parse-custom-object.ts";

export interface CustomVersion {
  readonly definition: CustomResourceDefinition;
  readonly version: CustomResourceDefinitionVersion;
  readonly compiled: CustomSchema;
  readonly stored: StoredVersions;
  /** Whether the definition is being deleted. Then no new objects are accepted. */
  readonly isEnding: () => boolean;
}

/** Type of the metadata. The custom schema describes all other fields. */
const METADATA_TYPE = "io.k8s.apimachinery.pkg.apis.meta.v1.PartialObjectMetadata";

export function customKind(
  custom: CustomVersion,
  schema: Schema,
): KindDefinition<WithSpecAndStatus> {
  const { definition, version, compiled, stored } = custom;
  const { group, scope, names: wanted } = definition.spec;
  const {
    plural,
    singular = "",
    kind,
    shortNames = [],
    categories = [],
    listKind,
  } = definition.status?.acceptedNames ?? wanted;
  const identity = {
    group,
    version: version.name,
    resource: plural,
    kind,
    namespaced: scope === "Namespaced",
  };
  const names = { ...identity, typeName: compiled.rootType, listKind: listKind ?? `${kind}List` };
  const form: CustomKindDetails = {
    listKind: names.listKind,
    read: (sent) => parseCustomObject(sent, { schema, compiled }),
    documents: (dialect) => customDocuments(version, names, dialect),
  };
  const deprecation = deprecationOf(definition, version);
  return {
    ...identity,
    singular,
    shortNames,
    categories,
    verbs: COLLECTION_VERBS,
    subresources: subresourcesOf(identity, version, form),
    ...(deprecation === undefined ? {} : { deprecation }),
    custom: form,
    storage: { folder: `${group}/${plural}`, typeName: METADATA_TYPE, versions: stored },
    defaults: (object) => compiled.fillDefaults(object) as WithSpecAndStatus, // Only adds fields.
    strategy: strategyOf(custom),
    rules: rulesOf(custom, identity),
    warnings: finalizerWarnings,
    columns: columnsOf(version.additionalPrinterColumns),
    selectableFields: selectableFieldsOf(version.selectableFields),
  };
}

type Identity = Pick<KindDefinition, "group" | "kind" | "namespaced" | "resource" | "version">;

function subresourcesOf(
  identity: Identity,
  { subresources }: CustomResourceDefinitionVersion,
  custom: CustomKindDetails,
): readonly Subresource<WithSpecAndStatus>[] {
  return [
    ...(subresources?.status
      ? [{ ...statusSubresource<WithSpecAndStatus>(identity), custom }]
      : []),
    ...(subresources?.scale ? [customScale(subresources.scale)] : []),
  ];
}

function strategyOf({ version, isEnding }: CustomVersion): WriteStrategy<WithSpecAndStatus> {
  const hasStatus = version.subresources?.status !== undefined;
  return {
    ...clientOwnedStrategy<WithSpecAndStatus>(),
    updatesUnconditionally: false,
    generationOf: ({ metadata: _metadata, ...rest }) => rest,
    prepareCreate: (object) => {
      if (isEnding()) {
        const why = "create not allowed while custom resource definition is terminating";
        throw new ApiError("MethodNotAllowed", why);
      }
      return hasStatus ? withStatus(object, undefined) : object;
    },
    prepareUpdate: (now, before) => (hasStatus ? withStatus(now, before.status) : now),
    // Only the status changes. Even the labels stay as they are.
    prepareStatus: (now, before) => {
      const { managedFields } = now.metadata;
      const metadata = { ...before.metadata, managedFields };
      return withStatus({ ...before, metadata }, now.status);
    },
  };
}

function withStatus(
  { status: _status, ...rest }: WithSpecAndStatus,
  now: unknown,
): WithSpecAndStatus {
  return now === undefined ? rest : { ...rest, status: now };
}

function rulesOf(
  { compiled, version }: CustomVersion,
  identity: Identity,
): KindValidationRules<WithSpecAndStatus> {
  const scale = version.subresources?.scale;
  /** Adds kind and apiVersion. They are not stored, but the schema's expressions may use them. */
  const whole = (object: WithSpecAndStatus): WithSpecAndStatus => ({
    apiVersion: apiVersionOf(identity),
    kind: identity.kind,
    ...object,
  });
  return {
    load: loadSchemaRules,
    nameForm: "subdomain",
    anyFinalizer: true,
    always: () => {},
    create: () => {},
    update: () => {},
    status: () => {},
    *inSteps(now, before, errors) {
      yield* compiled.validate(whole(now), before && whole(before), errors);
      if (scale) checkReplicas(now, scale, errors);
    },
  };
}

/** The warning for clients of a deprecated version. */
function deprecationOf(
  { spec }: CustomResourceDefinition,
  { name, deprecated, deprecationWarning }: CustomResourceDefinitionVersion,
): string | undefined {
  if (!deprecated) return undefined;
  if (deprecationWarning !== undefined) return deprecationWarning;
  const { group, names, versions } = spec;
  const [better] = versions
    .filter((one) => one.served && !one.deprecated && compareVersions(one.name, name) < 0)
    .toSorted((a, b) => compareVersions(a.name, b.name));
  const instead = better ? `; use ${group}/${better.name} ${names.kind}` : "";
  return `${group}/${name} ${names.kind} is deprecated${instead}`;
}

/** Warns about new finalizers without a domain, because other programs could use the same name. */
function finalizerWarnings(
  { metadata: now }: KubeObject,
  before: KubeObject | undefined,
): readonly string[] {
  const known = before?.metadata.finalizers ?? [];
  const added = (now.finalizers ?? []).filter((one) => !known.includes(one));
  return added.toSorted().flatMap((name) => {
    const at = `metadata.finalizers: ${JSON.stringify(name)}:`;
    const errors = qualifiedNameErrors(name).map((why) => `${at} ${why}`);
    if (name.includes("/") || isStandardFinalizer(name)) return errors;
    const path = name.includes(".") ? " including a path (/)" : "";
    const why = `prefer a domain-qualified finalizer name${path} to avoid accidental conflicts with other finalizer writers`;
    return [...errors, `${at} ${why}`];
  });
}

/** Fields of a custom resource that field selectors may use (KEP-4358). */
function selectableFieldsOf(
  fields: readonly OfferedField[] = [],
): readonly SelectableField<KubeObject>[] {
  return fields.map(({ jsonPath }) => {
    const path = parseRelaxedPath(jsonPath);
    return {
      name: jsonPath.replace(/^\./, ""),
      read: (object) => {
        const [value] = evaluatePath(path, object);
        return value === undefined || value === null ? "" : valueText(value);
      },
    };
  });
}
