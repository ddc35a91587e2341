/** HTTP routes send a gateway's requests to services, and can modify the requests on the way. */
import type { HTTPRoute, HTTPRouteRule } from "../../gen/gateway-v1.ts";
import { HTTP_ROUTES } from "../../resources.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, workloadStrategy } from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validateHttpRoute } from "./http-route-rules.ts";

export const HTTP_ROUTE: KindDefinition<HTTPRoute> = {
  ...HTTP_ROUTES,
  singular: "httproute",
  shortNames: [],
  categories: ["gateway-api"],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(HTTP_ROUTES)],
  storage: { folder: "gateway.networking.k8s.io/httproutes" },
  defaults: applyRouteDefaults,
  strategy: workloadStrategy<HTTPRoute>({ parents: [] }),
  rules: { ...METADATA_ONLY, anyFinalizer: true, always: validateHttpRoute },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    column("Hostnames", ({ spec }) => (spec.hostnames ? JSON.stringify(spec.hostnames) : "")),
    AGE,
  ],
  selectableFields: [],
};

const ALL = { type: "PathPrefix", value: "/" };

function applyRouteDefaults(route: HTTPRoute): HTTPRoute {
  const { spec } = route;
  if (!spec) return route; // Validation refuses a missing spec.
  return {
    ...route,
    spec: {
      ...spec,
      ...(spec.parentRefs
        ? {
            parentRefs: spec.parentRefs.map((one) => ({
              ...one,
              group: one.group ?? HTTP_ROUTES.group,
              kind: one.kind ?? "Gateway",
            })),
          }
        : {}),
      rules: (spec.rules ?? [{}]).map(applyRuleDefaults),
    },
  };
}

function applyRuleDefaults(rule: HTTPRouteRule): HTTPRouteRule {
  const { backendRefs, filters } = rule;
  const typed = <T extends { readonly type?: string | undefined }>(
    values: readonly T[] | undefined,
  ): readonly T[] | undefined => values?.map((one) => ({ ...one, type: one.type ?? "Exact" }));
  return {
    ...rule,
    matches: (rule.matches ?? [{}]).map(({ path, headers, queryParams, ...match }) => ({
      ...match,
      path: { ...ALL, ...path },
      ...(headers ? { headers: typed(headers) } : {}),
      ...(queryParams ? { queryParams: typed(queryParams) } : {}),
    })),
    ...(filters
      ? {
          filters: filters.map((filter) =>
            filter.requestRedirect
              ? { ...filter, requestRedirect: { statusCode: 302, ...filter.requestRedirect } }
              : filter,
          ),
        }
      : {}),
    ...(backendRefs
      ? {
          backendRefs: backendRefs.map((one) => ({
            ...one,
            group: one.group ?? "",
            kind: one.kind ?? "Service",
            weight: one.weight ?? 1,
          })),
        }
      : {}),
  };
}
