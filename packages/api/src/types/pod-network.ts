/** Host names and DNS settings of pods (k8s.io/kubernetes validatePodDNSConfig). */
import type { HostAlias, PodDNSConfig, PodSpec } from "../gen/core-v1.ts";
import { dnsSubdomainErrors } from "../meta/names.ts";
import { type Check, checkEach, checkFields, checkFormat, isEmpty } from "../validation/checks.ts";
import { checkIp } from "./address.ts";

export const checkHostAliases: Check<readonly HostAlias[]> = checkEach(
  checkFields<HostAlias>({ ip: checkIp, hostnames: checkEach(checkFormat(dnsSubdomainErrors)) }),
);

/** The limits of libc's DNS resolver. */
const MAX_SERVERS = 3;
const MAX_SEARCHES = 32;
const MAX_SEARCH_CHARACTERS = 2_048;
const MAX_DOMAIN_CHARACTERS = 253;
const SEARCH = /^_?[a-z0-9](?:[-_a-z0-9]*[a-z0-9])?(?:\._?[a-z0-9](?:[-_a-z0-9]*[a-z0-9])?)*$/;
const SEARCH_ERROR =
  "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '_', '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '_?[a-z0-9]([-_a-z0-9]*[a-z0-9])?(\\._?[a-z0-9]([-_a-z0-9]*[a-z0-9])?)*')";

export const checkDns: Check<PodSpec> = ({ dnsPolicy, dnsConfig }, field, errors) => {
  const at = `${field}.dnsConfig`;
  if (dnsPolicy === "None") {
    if (!dnsConfig) return errors.required(at, "must provide `dnsConfig` when `dnsPolicy` is None");
    if (isEmpty(dnsConfig.nameservers)) {
      const why = "must provide at least one DNS nameserver when `dnsPolicy` is None";
      return errors.required(`${at}.nameservers`, why);
    }
  }
  if (dnsConfig) checkConfig(dnsConfig, at, errors);
};

const checkConfig: Check<PodDNSConfig> = (config, at, errors) => {
  const { nameservers = [], searches = [], options = [] } = config;
  if (nameservers.length > MAX_SERVERS) {
    const why = `must not have more than ${MAX_SERVERS} nameservers`;
    errors.invalid(`${at}.nameservers`, nameservers, why);
  }
  checkEach(checkIp)(nameservers, `${at}.nameservers`, errors);
  const field = `${at}.searches`;
  if (searches.length > MAX_SEARCHES)
    errors.invalid(field, searches, `must not have more than ${MAX_SEARCHES} search paths`);
  if (searches.join(" ").length > MAX_SEARCH_CHARACTERS) {
    const why = `must not have more than ${MAX_SEARCH_CHARACTERS} characters (including spaces) in the search list`;
    errors.invalid(field, searches, why);
  }
  for (const [i, search] of searches.entries()) {
    const name = search.replace(/\.$/, "");
    if (search === ".") continue;
    if (name.length > MAX_DOMAIN_CHARACTERS) {
      const why = `must be no more than ${MAX_DOMAIN_CHARACTERS} characters`;
      errors.invalid(`${field}[${i}]`, name, why);
    }
    if (!SEARCH.test(name)) errors.invalid(`${field}[${i}]`, name, SEARCH_ERROR);
  }
  for (const [i, { name }] of options.entries())
    if (!name) errors.required(`${at}.options[${i}]`, "must not be empty");
};
