/** Checks IP addresses (apimachinery util/validation, IsValidIPForLegacyField). */
import { ipFamilyOf, isLoopback, specialIpError } from "../meta/ip-address.ts";
import { legacyIpError } from "../meta/ip-range.ts";
import { dnsSubdomainError } from "../meta/names.ts";
import type { Check } from "../validation/checks.ts";

export const checkIp: Check<string> = (ip, at, errors) => {
  const error = legacyIpError(ip);
  if (error !== undefined) errors.invalid(at, ip, error);
};

/** Checks the DNS name of a host. */
export const checkHostName: Check<string> = (host, at, errors) => {
  const error = dnsSubdomainError(host);
  if (error !== undefined) errors.invalid(at, host, error);
  if (ipFamilyOf(host) !== undefined)
    errors.invalid(at, host, "must be a DNS name, not an IP address");
};

/**
 * Checks an endpoint's address. Unlike Kubernetes, Sagong accepts loopback addresses. Pods without
 * their own network are host processes that listen on loopback.
 */
export const checkEndpointIp: Check<string> = (ip, at, errors) => {
  const error = isLoopback(ip) ? undefined : specialIpError(ip);
  if (error !== undefined) errors.invalid(at, ip, error);
};
