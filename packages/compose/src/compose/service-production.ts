/** Reads the settings of a service that only matter on servers. */
import { didYouMean } from "@sagong/base";
import { type Fields, unexpectedValueError } from "../source/fields.ts";
import { ImportError } from "../source/import-error.ts";
import type { ProductionWishes, WorkloadPort } from "../workload.ts";
import { entriesOf } from "./canonical-service.ts";
import { isRouteHost, parseRoutePort } from "./route-parts.ts";

const HTTP = 80;
const HTTPS = 443;
const OWN_PROFILE = /^(?:seccomp|apparmor)[:=](?!(?:unconfined|builtin|docker-default)$)/;
const SERVICE_KEYS = ["x-domain", "x-port", "x-publish", "x-backup", "x-schedule", "x-ephemeral"];

export function productionWishesOf(
  service: Fields,
  ports: readonly WorkloadPort[],
): ProductionWishes {
  reportMisspelledKeys(service, SERVICE_KEYS);
  const profile = service.texts("security_opt").find((one) => OWN_PROFILE.test(one));
  if (profile !== undefined)
    throw unexpectedValueError(
      service.at("security_opt"),
      profile,
      "no profile of your own, which servers cannot apply: remove it for the default one, or write unconfined",
    );
  const deploy = service.fields("deploy");
  const domains = domainsOf(service);
  if (domains.length === 0 && service.tree("x-port") !== undefined)
    service.remarks.addWarning(service.at("x-port"), "has no effect without x-domain");
  const port = domains.length > 0 ? domainPortOf(service, ports) : HTTP;
  const order = orderOf(deploy.fields("update_config"));
  const replicas = deploy.integer("replicas") ?? service.integer("scale") ?? 1;
  return {
    domains: domains.map((host) => ({ host, path: "/", port, hasCertificate: true })),
    publicPorts: publicPortsOf(service, ports),
    order,
    hasRestartPolicy:
      Boolean(service.text("restart")) ||
      Boolean(deploy.fields("restart_policy").text("condition")),
    wantsPodAddresses: deploy.text("endpoint_mode") === "dnsrr",
    isEphemeral: service.flag("x-ephemeral") ?? false,
    hasSeveralCopies: replicas > 1 || order === "start-first" || deploy.text("mode") === "global",
    volumeTargets: entriesOf(service, "volumes").flatMap((one) => one.text("target") ?? []),
  };
}

/** Compose allows any key that begins with `x-`, so a typing error would go unnoticed. */
export function reportMisspelledKeys(fields: Fields, known: readonly string[]): void {
  for (const key of fields.keys.filter((one) => one.startsWith("x-") && !known.includes(one))) {
    const suggestion = didYouMean(key, known);
    if (suggestion !== "") fields.remarks.addWarning(fields.at(key), `is ignored${suggestion}`);
  }
}

function domainsOf(service: Fields): readonly string[] {
  const domains = service.texts("x-domain").map((text) => {
    const domain = text.toLowerCase();
    // A certificate for a wildcard cannot be ordered over HTTP.
    if (isRouteHost(domain) && !domain.startsWith("*")) return domain;
    throw unexpectedValueError(
      service.at("x-domain"),
      text,
      "a domain such as shop.example.com, without a wildcard, scheme, port or path",
    );
  });
  return [...new Set(domains)];
}

/** The container's port that answers the domains with plain HTTP. */
function domainPortOf(service: Fields, ports: readonly WorkloadPort[]): number {
  const text = service.text("x-port");
  if (text !== undefined) return readPort(text, service.at("x-port"));
  const tcp = ports.filter(({ protocol }) => protocol === "TCP");
  const web = tcp.find(({ published }) => published?.number === HTTP);
  const numbers = [...new Set(tcp.map(({ number }) => number))].filter((one) => one !== HTTPS);
  const [first, second] = numbers;
  if (web || numbers.includes(HTTP)) return web?.number ?? HTTP;
  if (second !== undefined) {
    throw new ImportError(
      `${service.at("x-port")} is missing, expected the port for x-domain: one of ${numbers.join(", ")}`,
    );
  }
  if (first === undefined)
    service.remarks.addNote(service.at("x-domain"), `leads to port ${HTTP}: x-port changes this`);
  return first ?? HTTP;
}

function publicPortsOf(service: Fields, ports: readonly WorkloadPort[]): readonly number[] {
  const at = service.at("x-publish");
  return service.texts("x-publish").map((text) => {
    const port = readPort(text, at);
    const listed = ports.filter(
      ({ isPublic, published }) => published?.number === port && (isPublic || published.hostIp),
    );
    if (listed.length === 0)
      throw unexpectedValueError(at, text, "a published port of ports, such as 2222 for 2222:22");
    if ((port === HTTP || port === HTTPS) && listed.some(({ protocol }) => protocol === "TCP"))
      throw unexpectedValueError(at, text, "a port other than 80 and 443: these need x-domain");
    return port;
  });
}

function readPort(text: string, path: string): number {
  const port = parseRoutePort(text);
  if (port === undefined) throw unexpectedValueError(path, text, "a port from 1 to 65535");
  return port;
}

function orderOf(update: Fields): ProductionWishes["order"] {
  const order = update.text("order");
  if (order === undefined || order === "start-first" || order === "stop-first") return order;
  throw unexpectedValueError(update.at("order"), order, "start-first or stop-first");
}
