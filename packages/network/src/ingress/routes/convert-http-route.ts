/** Converts the rules of an HTTPRoute to actions, and finds unsupported parts. */
import type {
  HTTPHeaderFilter,
  HTTPPathMatch,
  HTTPPathModifier,
  HTTPRoute,
  HTTPRouteMatch,
  HTTPRouteFilter,
  HTTPRouteRule,
  HTTPRouteTimeouts,
  HTTPValueMatch,
} from "@sagong/api/gen/gateway-v1";
import type {
  Action,
  Backend,
  FieldMatch,
  ForwardAction,
  HeaderChange,
  Mirror,
  PathChange,
  PathMatch,
  RequestMatch,
  RouteFilters,
} from "./route.ts";
import { closedBy, type ConditionFault } from "./listeners.ts";
import type { PatternCompiler } from "./regular-expression.ts";
import { findClosingRuleField } from "./unsupported-fields.ts";

const PATTERN = "RegularExpression";
/** Durations according to GEP-2257: like in Go, but without signs and fractions. */
const DURATION = /^(?:\d{1,5}(?:h|ms|m|s)){1,4}$/;
const UNIT_MS: Readonly<Record<string, number>> = { h: 3_600_000, m: 60_000, s: 1_000, ms: 1 };
/** Value of a header field. Line ends are excluded, because they would start another field. */
const FIELD_VALUE = /^[\t\x20-\x7e\x80-\xff]*$/;

/**
 * The first unsupported part of a route. The whole route is then not served, and its status
 * contains the reason.
 */
export function findUnsupportedPart(
  route: HTTPRoute,
  compile: PatternCompiler,
): ConditionFault | undefined {
  for (const [i, rule] of (route.spec.rules ?? []).entries()) {
    const field = findClosingRuleField(route, rule);
    if (field !== undefined) return closedBy(field);
    const { filters = [] } = rule;
    const at = `spec.rules[${i}]`;
    if (filters.some((one) => one.urlRewrite) && filters.some((one) => one.requestRedirect)) {
      const message = `${at}.filters has both RequestRedirect and URLRewrite`;
      return { reason: "IncompatibleFilters", message };
    }
    const message = findRuleError(rule, compile);
    if (message !== undefined) return { reason: "UnsupportedValue", message: `${at}.${message}` };
  }
  return undefined;
}

/** A message about an unsupported part of the rule. Begins with the name of the field. */
function findRuleError(
  { matches = [], filters = [], backendRefs = [], timeouts }: HTTPRouteRule,
  compile: PatternCompiler,
): string | undefined {
  for (const [name, text] of Object.entries(timeouts ?? {}))
    if (typeof text === "string" && !DURATION.test(text))
      return `timeouts.${name}: "${text}" is not a duration such as 10s or 1m30s`;
  for (const { type, value = "" } of matches.flatMap(valueMatchesOf))
    if (type === PATTERN && !compile(value))
      return `matches: "${value}" is not a regular expression in RE2 syntax`;
  const rewrites = [filters, ...backendRefs.map((one) => one.filters ?? [])].flat();
  const isPrefix = ({ urlRewrite, requestRedirect }: HTTPRouteFilter): boolean =>
    (urlRewrite ?? requestRedirect)?.path?.type === "ReplacePrefixMatch";
  if (rewrites.some(isPrefix) && matches.some(({ path }) => path?.type === PATTERN))
    return "filters: ReplacePrefixMatch needs matches of the type PathPrefix";
  const own = withoutCors(filters)
    .map(findFilterError)
    .find((fault) => fault !== undefined);
  if (own !== undefined) return `filters: ${own}`;
  for (const [i, { filters: given = [] }] of backendRefs.entries()) {
    const isRedirect = given.some(({ requestRedirect }) => requestRedirect);
    const fault = isRedirect
      ? "a backend cannot have the type RequestRedirect"
      : given.map(findFilterError).find((one) => one !== undefined);
    if (fault !== undefined) return `backendRefs[${i}].filters: ${fault}`;
  }
  return undefined;
}

function findFilterError(filter: HTTPRouteFilter): string | undefined {
  const { type, requestHeaderModifier, responseHeaderModifier } = filter;
  if (isUnknownFilter(filter))
    return `the type ${type} is not supported, so the rule refuses its requests`;
  const changes = [requestHeaderModifier, responseHeaderModifier];
  const fields = changes.flatMap((one) => [...(one?.set ?? []), ...(one?.add ?? [])]);
  const bad = fields.find(({ value }) => !FIELD_VALUE.test(value));
  return bad && `the value of ${bad.name} has characters that no header may have`;
}

export function hasUnknownFilter({ filters = [], backendRefs = [] }: HTTPRouteRule): boolean {
  return [...withoutCors(filters), ...backendRefs.flatMap((one) => one.filters ?? [])].some(
    isUnknownFilter,
  );
}

/** CORS is supported for rules, but not for backends. */
function withoutCors(filters: readonly HTTPRouteFilter[]): readonly HTTPRouteFilter[] {
  return filters.filter(({ type }) => type !== "CORS");
}

/**
 * Whether the filter's type is unknown. Installed definitions can have newer types, such as
 * ExternalAuth.
 */
function isUnknownFilter({ type }: HTTPRouteFilter): boolean {
  return !/^(?:(?:Request|Response)HeaderModifier|RequestMirror|RequestRedirect|URLRewrite)$/.test(
    type,
  );
}

export function usesPatterns({ spec }: HTTPRoute): boolean {
  const matches = (spec.rules ?? []).flatMap((rule) => rule.matches ?? []);
  return matches.flatMap(valueMatchesOf).some(({ type }) => type === PATTERN);
}

function valueMatchesOf({
  path,
  headers = [],
  queryParams = [],
}: HTTPRouteMatch): readonly HTTPPathMatch[] {
  return [path ?? {}, ...headers, ...queryParams];
}

export function matchesOf(
  { matches = [{}] }: HTTPRouteRule,
  compile: PatternCompiler,
): readonly RequestMatch[] {
  return matches.map(({ path, method, headers = [], queryParams = [] }) => ({
    path: pathMatch(path, compile),
    method,
    headers: headers.map((one) => fieldMatch({ ...one, name: one.name.toLowerCase() }, compile)),
    query: queryParams.map((one) => fieldMatch(one, compile)),
  }));
}

function pathMatch({ type, value = "/" }: HTTPPathMatch = {}, compile: PatternCompiler): PathMatch {
  if (type === PATTERN) return { type: "Pattern", value, pattern: compile(value) };
  return { type: type === "Exact" ? "Exact" : "Prefix", value };
}

function fieldMatch({ type, name, value }: HTTPValueMatch, compile: PatternCompiler): FieldMatch {
  return { name, value, pattern: type === PATTERN ? compile(value) : undefined };
}

/**
 * Builds a rule's action. `mirrors` holds the rule's own mirrors, not the mirrors of its backends.
 */
export function actionOf(
  { filters = [], timeouts }: HTTPRouteRule,
  {
    backends,
    mirrors,
  }: { readonly backends: readonly Backend[]; readonly mirrors: readonly Mirror[] },
): Action {
  const redirect = filters.find(({ requestRedirect }) => requestRedirect)?.requestRedirect;
  if (redirect) {
    const { scheme, hostname: host, port, statusCode: status = 302, path } = redirect;
    const { responseHeaders } = routeFiltersOf(filters, mirrors);
    const target = { scheme, host, port, path: pathChange(path) };
    return { type: "redirect", status, ...target, responseHeaders };
  }
  if (backends.length === 0) return { type: "fail" };
  const limits = timeouts ? { timeouts: timeoutsOf(timeouts) } : {};
  return { type: "forward", backends, ...routeFiltersOf(filters, mirrors), ...limits };
}

export function routeFiltersOf(
  filters: readonly HTTPRouteFilter[],
  mirrors: readonly Mirror[],
): RouteFilters {
  if (filters.length === 0) return {};
  const find = <T>(read: (filter: HTTPRouteFilter) => T | undefined): T | undefined =>
    filters.map(read).find((found) => found !== undefined);
  const rewrite = find(({ urlRewrite }) => urlRewrite);
  return {
    requestHeaders: headerChange(find(({ requestHeaderModifier }) => requestHeaderModifier)),
    responseHeaders: headerChange(find(({ responseHeaderModifier }) => responseHeaderModifier)),
    rewrite: rewrite && { host: rewrite.hostname, path: pathChange(rewrite.path) },
    mirrors,
  };
}

function timeoutsOf({
  request,
  backendRequest,
}: HTTPRouteTimeouts): ForwardAction["timeouts"] & {} {
  return { requestMs: durationMs(request), attemptMs: durationMs(backendRequest) };
}

function durationMs(text = "0s"): number {
  const parts = text.matchAll(/(\d+)(h|ms|m|s)/gy);
  return [...parts].reduce(
    (sum, [, count, unit = ""]) => sum + Number(count) * (UNIT_MS[unit] ?? 0),
    0,
  );
}

function headerChange(filter: HTTPHeaderFilter | undefined): HeaderChange | undefined {
  if (!filter) return undefined;
  const lower = (fields: HTTPHeaderFilter["set"] = []) =>
    fields.map(({ name, value }) => ({ name: name.toLowerCase(), value }));
  const remove = (filter.remove ?? []).map((name) => name.toLowerCase());
  return { set: lower(filter.set), add: lower(filter.add), remove };
}

function pathChange(path: HTTPPathModifier | undefined): PathChange | undefined {
  if (!path) return undefined;
  return path.type === "ReplaceFullPath"
    ? { type: "whole", value: path.replaceFullPath || "/" }
    : { type: "prefix", value: path.replacePrefixMatch ?? "/" };
}
