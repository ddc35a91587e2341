/** CORS by the annotations of ingress-nginx, and by the filter of Gateway API. Their wildcards differ. */
import type { HTTPRouteFilter, HTTPRouteRule } from "@sagong/api/gen/gateway-v1";
import type { CorsSettings } from "@sagong/api/kinds";
import type { CorsPolicy } from "./route.ts";

/** Caches must not give the response for one origin to another. */
const VARY = [{ name: "vary", value: "Origin" }];
const ALLOW_ORIGIN = "access-control-allow-origin";

export function nginxCorsPolicy({ origins, fields }: CorsSettings): CorsPolicy {
  const allowsAll = origins.includes("*");
  return (request) => {
    const origin = allowsAll ? "*" : (request.header("origin") ?? "");
    const exact = origin.toLowerCase();
    const wildcard = exact.replace(/:\/\/[a-z\d-]+\./, "://*.");
    const isAllowed = origins.includes(exact) || origins.includes(wildcard);
    const set = isAllowed ? [{ name: ALLOW_ORIGIN, value: origin }, ...fields] : [];
    return {
      isPreflight: isAllowed && request.method === "OPTIONS",
      headers: { set, add: allowsAll ? [] : VARY, remove: [] },
    };
  };
}

export function gatewayCorsPolicy(rule: HTTPRouteRule): CorsPolicy | undefined {
  const filter: CorsFilter | undefined = rule.filters?.find(({ type }) => type === "CORS");
  if (!filter) return undefined;
  const { allowOrigins = [], allowCredentials, maxAge = 5, ...lists } = filter.cors ?? {};
  return (request) => {
    const origin = request.header("origin") ?? "";
    const method = request.header("access-control-request-method");
    // Browsers take `*` literally if a request has credentials, so the request's values are repeated.
    const values = {
      "allow-origin": origin,
      "allow-credentials": allowCredentials && "true",
      "allow-methods": formatNames(lists.allowMethods, method),
      "allow-headers": formatNames(
        lists.allowHeaders,
        request.header("access-control-request-headers"),
      ),
      "expose-headers": lists.exposeHeaders?.join(", "),
      "max-age": String(maxAge),
    };
    const isAllowed = origin !== "" && allowOrigins.some((one) => matchesOrigin(one, origin));
    const set = Object.entries(values).flatMap(([name, value]) =>
      isAllowed && value ? { name: `access-control-${name}`, value } : [],
    );
    return {
      isPreflight: request.method === "OPTIONS" && method !== undefined,
      // A pod must not allow more than the filter.
      headers: { set, add: VARY, remove: [ALLOW_ORIGIN, "access-control-allow-credentials"] },
    };
  };
}

/** Only installed definitions have this filter. They also validate it. */
interface CorsFilter extends HTTPRouteFilter {
  readonly cors?: {
    readonly allowOrigins?: readonly string[];
    readonly allowCredentials?: boolean;
    readonly allowMethods?: readonly string[];
    readonly allowHeaders?: readonly string[];
    readonly exposeHeaders?: readonly string[];
    readonly maxAge?: number;
  };
}

function formatNames(names: readonly string[] = [], requested = ""): string {
  return names.includes("*") ? requested : names.join(", ");
}

/** A wildcard stands for any number of labels. Browsers omit the default port. */
function matchesOrigin(allowed: string, origin: string): boolean {
  const plain = allowed.toLowerCase().replace(/^(http:.*):80$|^(https:.*):443$/, "$1$2");
  const [start = "", end] = plain.split("*");
  return end === undefined ? origin === start : origin.startsWith(start) && origin.endsWith(end);
}
