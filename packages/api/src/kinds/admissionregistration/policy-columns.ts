/** Columns that validating and mutating policies share. */
import type { ParamKind, ParamRef } from "../../gen/admissionregistration-v1.ts";
import type { KubeObject } from "../../resource.ts";
import { selectorText } from "../../selectors/label-selector.ts";
import { column } from "../columns.ts";
import type { Column } from "../kind-definition.ts";

interface Policy extends KubeObject {
  readonly spec?: { readonly paramKind?: ParamKind | undefined } | undefined;
}

export const PARAM_KIND: Column<Policy> = column("ParamKind", ({ spec }) => {
  const { apiVersion = "", kind = "" } = spec?.paramKind ?? {};
  return spec?.paramKind ? `${apiVersion}/${kind}` : "<unset>";
});

interface Binding extends KubeObject {
  readonly spec?:
    | { readonly policyName?: string | undefined; readonly paramRef?: ParamRef | undefined }
    | undefined;
}

export const POLICY_NAME: Column<Binding> = column(
  "PolicyName",
  ({ spec }) => spec?.policyName ?? "",
);

export const PARAM_REF: Column<Binding> = column("ParamRef", ({ spec }) => {
  const { name, namespace, selector } = spec?.paramRef ?? {};
  // The binding does not say whether the parameters are namespaced. That depends on the policy.
  if (name) return `${namespace || "*"}/${name}`;
  return selector ? selectorText(selector) : "<unset>";
});
