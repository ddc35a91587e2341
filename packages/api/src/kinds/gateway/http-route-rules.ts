/** Validation of an HTTPRoute, as in the Gateway API specification. */
import type { HTTPRoute, HTTPRouteFilter, HTTPRouteRule } from "../../gen/gateway-v1.ts";
import type { Given } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { validateHostname } from "./gateway.ts";

const RULES_MAX = 16;
const PATH_TYPES = ["Exact", "PathPrefix", "RegularExpression"];
const METHODS = ["GET", "HEAD", "POST", "PUT", "DELETE", "CONNECT", "OPTIONS", "TRACE", "PATCH"];
/** Maps each filter type to the field that holds its details. */
const FILTERS = new Map<string, keyof HTTPRouteFilter>([
  ["ExtensionRef", "extensionRef"],
  ["RequestHeaderModifier", "requestHeaderModifier"],
  ["RequestMirror", "requestMirror"],
  ["RequestRedirect", "requestRedirect"],
  ["ResponseHeaderModifier", "responseHeaderModifier"],
  ["URLRewrite", "urlRewrite"],
]);
const REDIRECTS = [301, 302, 303, 307, 308];

export function validateHttpRoute({ spec }: Given<HTTPRoute>, errors: FieldErrors): void {
  if (!spec) return errors.required("spec");
  const { parentRefs = [], hostnames = [], rules = [] } = spec;
  for (const [i, { name }] of parentRefs.entries()) {
    if (!name) errors.required(`spec.parentRefs[${i}].name`);
  }
  for (const [i, host] of hostnames.entries())
    validateHostname(host, `spec.hostnames[${i}]`, errors);
  if (rules.length > RULES_MAX) errors.tooMany("spec.rules", rules.length, RULES_MAX);
  for (const [i, rule] of rules.entries()) validateRule(rule, `spec.rules[${i}]`, errors);
}

function validateRule(
  { matches = [], filters = [], backendRefs = [] }: Given<HTTPRouteRule>,
  at: string,
  errors: FieldErrors,
): void {
  for (const [i, { path = {}, method, headers = [], queryParams = [] }] of matches.entries()) {
    const own = `${at}.matches[${i}]`;
    const { type = "", value = "" } = path;
    if (!PATH_TYPES.includes(type)) errors.notSupported(`${own}.path.type`, type, PATH_TYPES);
    else if (type !== "RegularExpression") validatePath(value, `${own}.path.value`, errors);
    if (method !== undefined && !METHODS.includes(method))
      errors.notSupported(`${own}.method`, method, METHODS);
    for (const [j, { name }] of headers.entries())
      if (!name) errors.required(`${own}.headers[${j}].name`);
    for (const [j, { name }] of queryParams.entries())
      if (!name) errors.required(`${own}.queryParams[${j}].name`);
  }
  for (const [i, filter] of filters.entries())
    validateFilter(filter, `${at}.filters[${i}]`, errors);
  if (backendRefs.length > 0 && filters.some(({ requestRedirect }) => requestRedirect))
    errors.forbidden(
      `${at}.backendRefs`,
      "RequestRedirect filter must not be used with backendRefs",
    );
  for (const [i, { name, kind, port, weight = 1 }] of backendRefs.entries()) {
    const own = `${at}.backendRefs[${i}]`;
    if (!name) errors.required(`${own}.name`);
    if (kind === "Service" && port === undefined)
      errors.required(`${own}.port`, "Must have port for Service reference");
    if (weight < 0) errors.invalid(`${own}.weight`, weight, "must be greater than or equal to 0");
  }
}

function validatePath(path: string, at: string, errors: FieldErrors): void {
  if (!path.startsWith("/")) errors.invalid(at, path, "must be an absolute path");
  for (const text of ["//", "/./", "/../", "%2f", "%2F", "#"])
    if (path.includes(text)) errors.invalid(at, path, `must not contain '${text}'`);
  for (const text of ["/..", "/."])
    if (path.endsWith(text)) errors.invalid(at, path, `cannot end with '${text}'`);
}

function validateFilter(filter: Given<HTTPRouteFilter>, at: string, errors: FieldErrors): void {
  const { type = "", requestRedirect } = filter;
  const field = FILTERS.get(type);
  if (!field) return errors.notSupported(`${at}.type`, type, [...FILTERS.keys()]);
  if (filter[field] === undefined) errors.required(`${at}.${field}`, `of the type ${type}`);
  const status = requestRedirect?.statusCode;
  if (status !== undefined && !REDIRECTS.includes(status))
    errors.notSupported(`${at}.requestRedirect.statusCode`, status, REDIRECTS.map(String));
}
