/** Validation of an ingress (k8s.io/kubernetes pkg/apis/networking/validation). */
import type {
  HTTPIngressPath,
  Ingress,
  IngressBackend,
  IngressRule,
  IngressServiceBackend,
  IngressTLS,
} from "../../gen/networking-v1.ts";
import { isIn } from "../../list-search.ts";
import { portNameErrors } from "../../meta/formats.ts";
import { legacyIpError } from "../../meta/ip-range.ts";
import { dnsLabelError, dnsSubdomainError, wildcardError } from "../../meta/names.ts";
import type { Given } from "../../resource.ts";
import { checkHostName } from "../../types/address.ts";
import { validatePort } from "../../types/validate-port.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { validateTypedReference } from "./typed-reference.ts";

export const CLASS_ANNOTATION = "kubernetes.io/ingress.class";

export function validateIngress({ spec = {} }: Given<Ingress>, errors: FieldErrors): void {
  const { rules = [], defaultBackend, tls = [], ingressClassName } = spec;
  if (rules.length === 0 && !defaultBackend)
    errors.invalid("spec", undefined, "either `defaultBackend` or `rules` must be specified");
  if (defaultBackend) validateBackend(defaultBackend, "spec.defaultBackend", errors);
  for (const [i, rule] of rules.entries()) validateRule(rule, `spec.rules[${i}]`, errors);
  for (const [i, one] of tls.entries()) validateTls(one, `spec.tls[${i}]`, errors);
  const error = ingressClassName === undefined ? undefined : dnsSubdomainError(ingressClassName);
  if (error !== undefined) errors.invalid("spec.ingressClassName", ingressClassName, error);
}

/**
 * An older annotation can also set the class. If both the annotation and the field are set, they
 * must match.
 */
export function validateClassAnnotation(
  { metadata, spec }: Given<Ingress>,
  errors: FieldErrors,
): void {
  const annotated = metadata.annotations?.[CLASS_ANNOTATION];
  const named = spec?.ingressClassName;
  if (annotated === undefined || named === undefined || annotated === named) return;
  const why = "must match `ingressClassName` when both are specified";
  errors.invalid(`annotations.${CLASS_ANNOTATION}`, annotated, why);
}

export function validateIngressStatus(
  { status }: Given<Ingress>,
  before: Given<Ingress>,
  errors: FieldErrors,
): void {
  const known = (before.status?.loadBalancer?.ingress ?? []).map(({ ip }) => ip);
  for (const [i, { ip, hostname }] of (status?.loadBalancer?.ingress ?? []).entries()) {
    const at = `status.loadBalancer.ingress[${i}]`;
    const error = ip && !isIn(known, ip) ? legacyIpError(ip) : undefined;
    if (error !== undefined) errors.invalid(`${at}.ip`, ip, error);
    if (hostname) checkHostName(hostname, `${at}.hostname`, errors);
  }
}

function validateRule({ host, http }: Given<IngressRule>, at: string, errors: FieldErrors): void {
  if (host?.includes("*")) {
    const error = wildcardError(host);
    if (error !== undefined) errors.invalid(`${at}.host`, host, error);
  } else if (host) checkHostName(host, `${at}.host`, errors);
  if (!http) return;
  const { paths = [] } = http;
  if (paths.length === 0) errors.required(`${at}.http.paths`);
  for (const [i, path] of paths.entries()) validatePath(path, `${at}.http.paths[${i}]`, errors);
}

const PATH_TYPES = ["Exact", "ImplementationSpecific", "Prefix"];
const NOT_WITHIN = ["//", "/./", "/../", "%2f", "%2F"];
const NOT_LAST = ["/..", "/."];

function validatePath(
  { path = "", pathType, backend = {} }: Given<HTTPIngressPath>,
  at: string,
  errors: FieldErrors,
): void {
  if (!pathType) return errors.required(`${at}.pathType`, "pathType must be specified");
  if (PATH_TYPES.includes(pathType)) {
    const isMatched = pathType !== "ImplementationSpecific";
    const error = (why: string): void => errors.invalid(`${at}.path`, path, why);
    if (!path.startsWith("/") && (isMatched || path !== "")) error("must be an absolute path");
    if (isMatched) {
      for (const text of NOT_WITHIN) if (path.includes(text)) error(`must not contain '${text}'`);
      for (const text of NOT_LAST) if (path.endsWith(text)) error(`cannot end with '${text}'`);
    }
  } else errors.notSupported(`${at}.pathType`, pathType, PATH_TYPES);
  validateBackend(backend, `${at}.backend`, errors);
}

function validateBackend(
  { resource, service }: Given<IngressBackend>,
  at: string,
  errors: FieldErrors,
): void {
  if (resource && service)
    return errors.invalid(at, "", "cannot set both resource and service backends");
  if (resource) return validateTypedReference(resource, `${at}.resource`, errors);
  if (!service) return errors.invalid(at, "", "resource or service backend is required");
  validateService(service, at, errors);
}

function validateService(
  { name, port = {} }: Given<IngressServiceBackend>,
  at: string,
  errors: FieldErrors,
): void {
  const error = name ? dnsLabelError(name) : undefined;
  if (!name) errors.required(`${at}.service.name`);
  if (error !== undefined) errors.invalid(`${at}.service.name`, name, error);
  if (port.name && port.number) errors.invalid(at, "", "cannot set both port name & port number");
  else if (port.name) {
    for (const why of portNameErrors(port.name))
      errors.invalid(`${at}.service.port.name`, port.name, why);
  } else if (port.number) validatePort(port.number, `${at}.service.port.number`, errors);
  else errors.required(at, "port name or number is required");
}

function validateTls(
  { hosts = [], secretName }: Given<IngressTLS>,
  at: string,
  errors: FieldErrors,
): void {
  for (const [i, host] of hosts.entries()) {
    const error = host.includes("*") ? wildcardError(host) : dnsSubdomainError(host);
    if (error !== undefined) errors.invalid(`${at}.hosts[${i}]`, host, error);
  }
  const error = secretName ? dnsSubdomainError(secretName) : undefined;
  if (error !== undefined) errors.invalid(`${at}.secretName`, secretName, error);
}
