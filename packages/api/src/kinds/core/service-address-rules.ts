/**
 * Validation of a service's addresses against the address families of the cluster
 * (ValidateServiceClusterIPsRelatedFields).
 */
import type { Service } from "../../gen/core-v1.ts";
import { isIn } from "../../list-search.ts";
import { ipFamilyOf, specialIpError } from "../../meta/ip-address.ts";
import { legacyIpError } from "../../meta/ip-range.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { isHeadlessWithoutSelector } from "./service-defaults.ts";
import type { ServiceSpec } from "./service-types.ts";
import { checkHostName } from "../../types/address.ts";

const FAMILIES = ["IPv4", "IPv6"];
const POLICIES = ["PreferDualStack", "RequireDualStack", "SingleStack"];
const IP_MODES = ["Proxy", "VIP"];
const MAX_IPS = 2;

export function validateClusterIps(
  spec: ServiceSpec,
  cluster: readonly string[],
  errors: FieldErrors,
): void {
  const { clusterIP = "", clusterIPs = [], ipFamilies = [], ipFamilyPolicy } = spec;
  const at = "spec.clusterIPs";
  if (clusterIP === "" && clusterIPs.length > 0)
    errors.invalid(at, clusterIPs, "must be empty when `clusterIP` is not specified");
  else if (clusterIPs[0] !== undefined && clusterIPs[0] !== clusterIP)
    errors.invalid(at, clusterIPs, "first value must match `clusterIP`");
  if (ipFamilyPolicy !== undefined && !POLICIES.includes(ipFamilyPolicy))
    errors.notSupported("spec.ipFamilyPolicy", ipFamilyPolicy, POLICIES);
  for (const [i, family] of ipFamilies.entries()) {
    const field = `spec.ipFamilies[${i}]`;
    if (!FAMILIES.includes(family)) errors.notSupported(field, family, FAMILIES);
    else if (ipFamilies.indexOf(family) < i) errors.duplicate(field, family);
  }
  if (clusterIPs.length > MAX_IPS)
    errors.invalid(at, clusterIPs, `may only hold up to ${MAX_IPS} values`);
  for (const [i, ip] of clusterIPs.entries())
    validateClusterIp(ip, { i, clusterIPs, ipFamilies }, errors);
  if (!isHeadlessWithoutSelector(spec)) validateFamilies(spec, cluster, errors);
}

function validateClusterIp(
  ip: string,
  {
    i,
    clusterIPs,
    ipFamilies,
  }: {
    readonly i: number;
    readonly clusterIPs: readonly string[];
    readonly ipFamilies: readonly string[];
  },
  errors: FieldErrors,
): void {
  const at = `spec.clusterIPs[${i}]`;
  const error = legacyIpError(ip);
  if (ip === "None") {
    if (clusterIPs.length > 1) errors.invalid(at, ip, "'None' must be the first and only value");
  } else if (error !== undefined) errors.invalid(at, ip, error);
  else if (clusterIPs.findIndex((one) => ipFamilyOf(one) === ipFamilyOf(ip)) < i) {
    const why = "may specify no more than one IP for each IP family";
    errors.invalid("spec.clusterIPs", clusterIPs, why);
  } else if (ipFamilies[i] !== undefined && ipFamilies[i] !== ipFamilyOf(ip))
    errors.invalid(
      at,
      ip,
      `expected an ${ipFamilies[i]} value as indicated by \`ipFamilies[${i}]\``,
    );
}

/** A request for both families is refused if the cluster has only one. */
function validateFamilies(
  { ipFamilies = [], ipFamilyPolicy, clusterIPs = [] }: ServiceSpec,
  cluster: readonly string[],
  errors: FieldErrors,
): void {
  if (ipFamilyPolicy === "RequireDualStack" && cluster.length < 2) {
    const why = "this cluster is not configured for dual-stack services";
    errors.invalid("spec.ipFamilyPolicy", ipFamilyPolicy, why);
  }
  if (ipFamilyPolicy === "SingleStack" && clusterIPs.length > 1) {
    const why =
      "must be 'RequireDualStack' or 'PreferDualStack' when multiple cluster IPs are specified";
    errors.invalid("spec.ipFamilyPolicy", ipFamilyPolicy, why);
  }
  if (ipFamilyPolicy === "SingleStack" && ipFamilies.length > 1) {
    const why =
      "must be 'RequireDualStack' or 'PreferDualStack' when multiple IP families are specified";
    errors.invalid("spec.ipFamilyPolicy", ipFamilyPolicy, why);
  }
  for (const [i, family] of ipFamilies.entries()) {
    if (FAMILIES.includes(family) && !cluster.includes(family))
      errors.invalid(`spec.ipFamilies[${i}]`, family, "not configured on this cluster");
  }
}

export function validateExternalIps({ externalIPs = [] }: ServiceSpec, errors: FieldErrors): void {
  for (const [i, ip] of externalIPs.entries()) {
    const error = legacyIpError(ip) ?? specialIpError(ip);
    if (error !== undefined) errors.invalid(`spec.externalIPs[${i}]`, ip, error);
  }
}

/** Validates the external addresses that a load balancer has reported. */
export function validateServiceStatus(
  { spec, status }: Service,
  before: Service,
  errors: FieldErrors,
): void {
  const ingress = status?.loadBalancer?.ingress ?? [];
  const at = "status.loadBalancer.ingress";
  if (ingress.length > 0 && spec?.type !== "LoadBalancer")
    return errors.forbidden(at, "may only be used when `spec.type` is 'LoadBalancer'");
  const known = (before.status?.loadBalancer?.ingress ?? []).map((one) => one.ip);
  for (const [i, { ip, ipMode, hostname }] of ingress.entries()) {
    const error = ip && !isIn(known, ip) ? legacyIpError(ip) : undefined;
    if (error !== undefined) errors.invalid(`${at}[${i}].ip`, ip, error);
    if (ipMode !== undefined && !ip)
      errors.forbidden(`${at}[${i}].ipMode`, "may not be specified when `ip` is not set");
    else if (ipMode !== undefined && !IP_MODES.includes(ipMode))
      errors.notSupported(`${at}[${i}].ipMode`, ipMode, IP_MODES);
    if (hostname) checkHostName(hostname, `${at}[${i}].hostname`, errors);
  }
}
