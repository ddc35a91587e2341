/** Converts `dns`, `dns_search` and `dns_opt`. They add to the cluster's DNS, which resolves the services. Pure. */
import { dnsSubdomainError, ipText, parseIp } from "@sagong/api/meta";
import { type Fields, unexpectedValueError } from "../source/fields.ts";
import type { PodSettings } from "../workload.ts";

/** Kubernetes refuses longer lists. */
const MAX_SERVERS = 3;
const MAX_SEARCHES = 32;

export function dnsOf(service: Fields): PodSettings {
  const nameservers = readLimitedList(service, "dns", MAX_SERVERS).map((text) => {
    const address = parseIp(text);
    if (address) return ipText(address);
    throw unexpectedValueError(service.at("dns"), text, "an IP address");
  });
  if (nameservers.length > 0)
    service.remarks.addWarning(
      service.at("dns"),
      "is only asked if the cluster's DNS does not answer",
    );
  // A single dot means that there is no search domain.
  const searches = readLimitedList(service, "dns_search", MAX_SEARCHES)
    .map((text) => text.toLowerCase().replace(/\.$/, ""))
    .filter((domain) => domain !== "");
  const wrong = searches.find((domain) => dnsSubdomainError(domain) !== undefined);
  if (wrong !== undefined)
    throw unexpectedValueError(service.at("dns_search"), wrong, "a domain name");
  const options = readLimitedList(service, "dns_opt", Infinity).map((option) => {
    const [name = "", value] = option.split(":", 2);
    if (name === "")
      throw unexpectedValueError(service.at("dns_opt"), option, "an option such as ndots:2");
    return value === undefined ? { name } : { name, value };
  });
  const lists = Object.entries({ nameservers, searches, options });
  const used = lists.filter(([, list]) => list.length > 0);
  return used.length === 0 ? {} : { dnsConfig: Object.fromEntries(used) };
}

/** Skips empty entries, which come from variables that are not set. */
function readLimitedList(service: Fields, key: string, max: number): readonly string[] {
  const entries = [...new Set(service.texts(key))].filter((text) => text !== "");
  if (entries.length > max)
    service.remarks.addWarning(
      service.at(key),
      `has more than ${max} entries: the others are ignored`,
    );
  return entries.slice(0, max);
}
