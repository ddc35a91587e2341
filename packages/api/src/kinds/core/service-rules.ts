/** Validation of services (k8s.io/kubernetes pkg/apis/core/validation, ValidateService). */
import { equalTrees } from "../../codec/json-tree.ts";
import type { Service, ServicePort } from "../../gen/core-v1.ts";
import { legacyRangeError } from "../../meta/ip-range.ts";
import { dnsLabelError, dnsSubdomainError, qualifiedNameError } from "../../meta/names.ts";
import { checkPortReference, PROTOCOLS } from "../../types/container-port.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { checkLabels } from "../../validation/label-selector.ts";
import { validateClusterIps, validateExternalIps } from "./service-address-rules.ts";
import {
  hasHealthCheck,
  hasNodePorts,
  isExternallyReachable,
  type ServiceSpec,
  SOURCE_RANGES_ANNOTATION,
  sourceRangesOf,
} from "./service-types.ts";

const TYPES = ["ClusterIP", "ExternalName", "LoadBalancer", "NodePort"];
const AFFINITIES = ["ClientIP", "None"];
const POLICIES = ["Cluster", "Local"];
const DISTRIBUTIONS = ["PreferClose", "PreferSameNode", "PreferSameZone"];
const MAX_AFFINITY_SECONDS = 86_400;
const OF_LOAD_BALANCERS = "may only be used when `type` is 'LoadBalancer'";

/** Validates a service. `families` are the address families of the cluster. */
export function validateService(
  service: Service,
  families: readonly string[],
  errors: FieldErrors,
): void {
  const { spec } = service;
  if (!spec) return errors.required("spec");
  const { type = "ClusterIP", clusterIP, ports = [] } = spec;
  if (ports.length === 0 && clusterIP !== "None" && type !== "ExternalName")
    errors.required("spec.ports");
  if (type === "ExternalName") validateExternalName(spec, errors);
  else if (clusterIP === "None" && hasNodePorts(spec)) {
    const why = `may not be set to 'None' for ${type} services`;
    errors.invalid("spec.clusterIPs[0]", clusterIP, why);
  }
  validatePorts(spec, errors);
  if (spec.selector) checkLabels(spec.selector, "spec.selector", errors);
  validateAffinity(spec, errors);
  if (type !== "ExternalName") validateClusterIps(spec, families, errors);
  validateExternalIps(spec, errors);
  if (!TYPES.includes(type)) errors.notSupported("spec.type", type, TYPES);
  validateNodePorts(spec, errors);
  validateLoadBalancer(spec, errors);
  validateTrafficPolicies(spec, errors);
}

export function validateServiceUpdate(now: Service, before: Service, errors: FieldErrors): void {
  const [spec, old] = [now.spec ?? {}, before.spec ?? {}];
  if (spec.type === "ExternalName" || old.type === "ExternalName") return;
  for (const [i, known] of (old.clusterIPs ?? []).entries()) {
    if (i === 0 && spec.clusterIPs?.[i] !== known)
      errors.invalid(`spec.clusterIPs[${i}]`, spec.clusterIPs, "may not change once set");
  }
  validateSecondIpRemoval(spec, old, errors);
  const [family] = old.ipFamilies ?? [];
  if (family !== undefined && spec.ipFamilies?.[0] !== family)
    errors.invalid("spec.ipFamilies[0]", spec.ipFamilies, "may not change once set");
  if (spec.type === "LoadBalancer" && old.type === "LoadBalancer") {
    if (!equalTrees(spec.loadBalancerClass, old.loadBalancerClass))
      errors.invalid("spec.loadBalancerClass", spec.loadBalancerClass, "may not change once set");
  }
  if (hasHealthCheck(spec) && hasHealthCheck(old)) {
    if (spec.healthCheckNodePort !== old.healthCheckNodePort)
      errors.forbidden("spec.healthCheckNodePort", "field is immutable");
  }
}

/** The second address can only be removed by changing the policy to SingleStack. */
function validateSecondIpRemoval(now: ServiceSpec, old: ServiceSpec, errors: FieldErrors): void {
  const { ipFamilyPolicy } = now;
  if (ipFamilyPolicy === "SingleStack") return;
  for (const [field, what] of [
    ["clusterIPs", "secondary cluster IP"],
    ["ipFamilies", "secondary IP family"],
  ] as const) {
    if ((old[field] ?? []).length === 2 && now[field]?.length === 1)
      errors.invalid(
        "spec.ipFamilyPolicy",
        ipFamilyPolicy,
        `must be 'SingleStack' to release the ${what}`,
      );
  }
}

function validateExternalName(spec: ServiceSpec, errors: FieldErrors): void {
  const { clusterIP, clusterIPs = clusterIP ? [clusterIP] : [] } = spec;
  const why = "may not be set for ExternalName services";
  if (clusterIPs.length > 0) errors.forbidden("spec.clusterIPs", why);
  if (spec.ipFamilies) errors.forbidden("spec.ipFamilies", why);
  if (spec.ipFamilyPolicy !== undefined) errors.forbidden("spec.ipFamilyPolicy", why);
  const name = (spec.externalName ?? "").replace(/\.$/, "");
  if (name === "") return errors.required("spec.externalName");
  const error = dnsSubdomainError(name);
  if (error !== undefined) errors.invalid("spec.externalName", name, error);
}

function validatePorts({ ports = [] }: ServiceSpec, errors: FieldErrors): void {
  const names = new Set<string>();
  const taken = new Set<string>();
  for (const [i, port] of ports.entries()) {
    const at = `spec.ports[${i}]`;
    const { name = "", protocol = "TCP" } = port;
    if (ports.length > 1 && name === "") errors.required(`${at}.name`);
    if (name !== "" && names.has(name)) errors.duplicate(`${at}.name`, name);
    names.add(name);
    validateServicePort(port, at, errors);
    const key = `${protocol}/${port.port}`;
    if (taken.has(key)) errors.duplicate(at, { protocol, port: port.port });
    taken.add(key);
  }
}

function validateServicePort(port: ServicePort, at: string, errors: FieldErrors): void {
  const { name, protocol = "TCP", appProtocol } = port;
  const error = name ? dnsLabelError(name) : undefined;
  if (error !== undefined) errors.invalid(`${at}.name`, name, error);
  checkPortReference(port.port, `${at}.port`, errors);
  if (!PROTOCOLS.includes(protocol)) errors.notSupported(`${at}.protocol`, protocol, PROTOCOLS);
  if (port.targetPort !== undefined)
    checkPortReference(port.targetPort, `${at}.targetPort`, errors);
  const appError = appProtocol === undefined ? undefined : qualifiedNameError(appProtocol);
  if (appError !== undefined) errors.invalid(`${at}.appProtocol`, appProtocol, appError);
}

function validateNodePorts(
  { type = "ClusterIP", ports = [] }: ServiceSpec,
  errors: FieldErrors,
): void {
  const isClusterIp = type === "ClusterIP";
  const taken = new Set<string>();
  for (const [i, { nodePort, protocol = "TCP" }] of ports.entries()) {
    if (!nodePort) continue;
    const at = `spec.ports[${i}].nodePort`;
    const key = `${protocol}/${nodePort}`;
    if (isClusterIp) errors.forbidden(at, "may not be used when `type` is 'ClusterIP'");
    if (taken.has(key)) errors.duplicate(at, nodePort);
    taken.add(key);
  }
}

function validateAffinity(
  { sessionAffinity = "None", sessionAffinityConfig }: ServiceSpec,
  errors: FieldErrors,
): void {
  if (!AFFINITIES.includes(sessionAffinity))
    errors.notSupported("spec.sessionAffinity", sessionAffinity, AFFINITIES);
  const seconds = sessionAffinityConfig?.clientIP?.timeoutSeconds;
  if (seconds === undefined || (seconds > 0 && seconds <= MAX_AFFINITY_SECONDS)) return;
  const why = `must be greater than 0 and less than ${MAX_AFFINITY_SECONDS}`;
  errors.invalid("spec.sessionAffinityConfig.clientIP.timeoutSeconds", seconds, why);
}

/** Checks a new or changed annotation. Earlier releases stored any value. */
export function validateSourceRangesAnnotation(
  now: Service,
  before: Service | undefined,
  errors: FieldErrors,
): void {
  const key = SOURCE_RANGES_ANNOTATION;
  const text = now.metadata.annotations?.[key];
  const isNew = text !== undefined && text !== before?.metadata.annotations?.[key];
  if (!isNew || now.spec?.loadBalancerSourceRanges) return;
  const at = `metadata.annotations[${key}]`;
  if (now.spec?.type !== "LoadBalancer") errors.forbidden(at, OF_LOAD_BALANCERS);
  for (const range of sourceRangesOf(now)) {
    const error = legacyRangeError(range);
    if (error !== undefined) errors.invalid(at, range, error);
  }
}

function validateLoadBalancer(spec: ServiceSpec, errors: FieldErrors): void {
  const { loadBalancerSourceRanges: ranges = [], loadBalancerClass } = spec;
  for (const [i, range] of ranges.entries()) {
    const rangeError = legacyRangeError(range.trim());
    if (rangeError !== undefined)
      errors.invalid(`spec.LoadBalancerSourceRanges[${i}]`, range, rangeError);
  }
  const error = loadBalancerClass === undefined ? undefined : qualifiedNameError(loadBalancerClass);
  if (error !== undefined) errors.invalid("spec.loadBalancerClass", loadBalancerClass, error);
  if (spec.type === "LoadBalancer") return;
  if (ranges.length > 0) errors.forbidden("spec.LoadBalancerSourceRanges", OF_LOAD_BALANCERS);
  for (const field of ["allocateLoadBalancerNodePorts", "loadBalancerClass"] as const)
    if (spec[field] !== undefined) errors.forbidden(`spec.${field}`, OF_LOAD_BALANCERS);
}

function validateTrafficPolicies(spec: ServiceSpec, errors: FieldErrors): void {
  const { externalTrafficPolicy, internalTrafficPolicy, trafficDistribution } = spec;
  if (externalTrafficPolicy !== undefined) {
    const at = "spec.externalTrafficPolicy";
    if (!isExternallyReachable(spec)) {
      const why = "may only be set for externally-accessible services";
      errors.invalid(at, externalTrafficPolicy, why);
    } else if (!POLICIES.includes(externalTrafficPolicy))
      errors.notSupported(at, externalTrafficPolicy, POLICIES);
  }
  if (spec.healthCheckNodePort && !hasHealthCheck(spec)) {
    const why =
      "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'";
    errors.invalid("spec.healthCheckNodePort", spec.healthCheckNodePort, why);
  }
  if (internalTrafficPolicy !== undefined && !POLICIES.includes(internalTrafficPolicy))
    errors.notSupported("spec.internalTrafficPolicy", internalTrafficPolicy, POLICIES);
  if (trafficDistribution !== undefined && !DISTRIBUTIONS.includes(trafficDistribution))
    errors.notSupported("spec.trafficDistribution", trafficDistribution, DISTRIBUTIONS);
}
