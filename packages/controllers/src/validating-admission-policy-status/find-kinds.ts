/** Finds the kinds of a policy's objects and parameters, with the schemas of custom kinds. */
import { apiVersionOf } from "@sagong/api";
import type { ValidatingAdmissionPolicy } from "@sagong/api/gen/admissionregistration-v1";
import { CUSTOM_RESOURCE_DEFINITIONS } from "@sagong/api/kinds";
import type { Schema } from "@sagong/api/schema";
import type { JSONSchemaProps } from "@sagong/api/structural";
import type { ObjectClient } from "@sagong/client";
import type { CheckedKind, PolicyKinds } from "./type-warnings.ts";

export interface KindSources {
  readonly schema: Schema;
  /** Must have the right to list custom resource definitions. */
  readonly client: ObjectClient;
}

interface ResourceName {
  readonly group: string;
  readonly version: string;
  readonly resource: string;
}

/** Kubernetes checks a policy against at most this many kinds. */
const MAX_KINDS = 10;
/** Limits the requests for a policy whose rules combine many groups, versions and resources. */
const MAX_NAMES = 200;

/** Skips wildcards, subresources and kinds that do not exist. Rejects with `ApiError`. */
export async function findPolicyKinds(
  policy: ValidatingAdmissionPolicy,
  sources: KindSources,
): Promise<PolicyKinds> {
  const objects: CheckedKind[] = [];
  for (const name of namedResources(policy)) {
    const kind = await findKind(name, sources);
    if (kind && objects.push(kind) === MAX_KINDS) break;
  }
  return { objects, params: await findParamKind(policy, sources) };
}

function namedResources({ spec }: ValidatingAdmissionPolicy): readonly ResourceName[] {
  const names = new Map<string, ResourceName>();
  for (const rule of spec?.matchConstraints?.resourceRules ?? [])
    for (const group of exactNames(rule.apiGroups))
      for (const version of exactNames(rule.apiVersions))
        for (const resource of exactNames(rule.resources)) {
          if (names.size === MAX_NAMES) return [...names.values()];
          names.set(`${group}/${version}/${resource}`, { group, version, resource });
        }
  return [...names.values()];
}

function exactNames(names: readonly string[] = []): readonly string[] {
  return names.filter((name) => /^[\w.-]*$/.test(name));
}

async function findParamKind(
  { spec }: ValidatingAdmissionPolicy,
  sources: KindSources,
): Promise<CheckedKind | undefined> {
  if (!spec?.paramKind) return undefined;
  const { apiVersion = "", kind } = spec.paramKind;
  const version = apiVersion.split("/").at(-1) ?? "";
  // Discovery may list the kind in another version.
  const served = (await sources.client.resources()).find(
    (one) => one.kind === kind && apiVersionOf({ ...one, version }) === apiVersion,
  );
  return served && findKind({ ...served, version }, sources);
}

async function findKind(
  { group, version, resource }: ResourceName,
  { schema, client }: KindSources,
): Promise<CheckedKind | undefined> {
  const builtIn = schema.facts.resources.find(
    (one) =>
      one.subresource === undefined &&
      one.group === group &&
      one.version === version &&
      one.resource === resource,
  );
  // The group of a custom resource always has a dot.
  if (builtIn || !group.includes(".")) return builtIn;
  const fieldSelector = `metadata.name=${resource}.${group}`;
  const { items } = await client.list(CUSTOM_RESOURCE_DEFINITIONS, { fieldSelector });
  const [definition] = items;
  const served = definition?.spec.versions.find((one) => one.served && one.name === version);
  const props = served?.schema?.openAPIV3Schema as JSONSchemaProps | undefined; // The server has validated it.
  return definition && props && { group, version, kind: definition.spec.names.kind, props };
}
