/** Finds the objects that a binding passes to its policy as parameters (plugin/policy/generic, CollectParams). */
import type { KubeObject } from "@sagong/api";
import { isReview, type KindDefinition } from "@sagong/api/kinds";
import { matchesLabels } from "@sagong/api/selectors";
import { fromStored } from "../../storage/stored-form.ts";
import type { AdmissionReader } from "../admission.ts";
import type { Binding, Policy } from "./policy-list.ts";

/** An error in the configuration of the policy or the binding. */
export class ConfigurationError extends Error {
  override readonly name: string = "ConfigurationError";
}

/**
 * Resolves with the parameters; the policy is evaluated once for each. `[undefined]` means that the
 * policy has no parameters. Rejects with `ConfigurationError`.
 */
export async function findParams(
  { spec: policy }: Policy,
  { spec: binding }: Binding,
  { namespace, reader }: { readonly namespace: string; readonly reader: AdmissionReader },
): Promise<readonly (KubeObject | undefined)[]> {
  const { paramKind } = policy ?? {};
  const { paramRef: reference } = binding ?? {};
  if (!paramKind || !reference) return [undefined];
  const kind = kindOf(paramKind, reader);
  const place = kind.namespaced ? reference.namespace || namespace : undefined;
  if (!kind.namespaced && reference.namespace)
    throw new ConfigurationError(
      "paramRef.namespace must not be provided for a cluster-scoped `paramKind`",
    );
  if (place === "")
    throw new ConfigurationError(
      "cannot use namespaced paramRef in policy binding that matches cluster-scoped resources",
    );
  const found = await find(kind, { ...reference, namespace: place }, reader);
  if (found.length === 0 && reference.parameterNotFoundAction === "Deny")
    throw new ConfigurationError(
      "no params found for policy binding with `Deny` parameterNotFoundAction",
    );
  return found.map((object) => fromStored(kind, object));
}

async function find(
  kind: KindDefinition,
  { name, namespace, selector }: NonNullable<NonNullable<Binding["spec"]>["paramRef"]>,
  reader: AdmissionReader,
): Promise<readonly KubeObject[]> {
  if (name) {
    const key = { namespace, name };
    const object =
      (await reader.getCachedWithVersion(kind, key))?.object ?? (await reader.read(kind, key));
    return object ? [object] : [];
  }
  const all = await reader.list(kind, namespace);
  return all.filter(({ metadata }) => matchesLabels(selector, metadata.labels));
}

function kindOf(
  { apiVersion = "", kind = "" }: NonNullable<NonNullable<Policy["spec"]>["paramKind"]>,
  { catalogue }: AdmissionReader,
): KindDefinition {
  const [version = "", group = ""] = apiVersion.split("/").toReversed();
  const found = catalogue.all.find(
    (one) => one.group === group && one.version === version && one.kind === kind,
  );
  if (found && !isReview(found)) return found;
  throw new ConfigurationError(
    `failed to find resource referenced by paramKind: '${apiVersion}, Kind=${kind}'`,
  );
}
