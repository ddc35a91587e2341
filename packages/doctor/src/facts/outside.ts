/** Asks name servers and registries. No other check sends anything to another machine. */
import { Resolver } from "node:dns/promises";
import { existsSync, readFileSync } from "node:fs";
import { isIP } from "node:net";
import { type Clock, errorText, hasCode, hostAndPort } from "@sagong/base";
import { OutgoingSettings } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import type { DnsFacts, EndpointFacts, RegistryFacts } from "@sagong/insight/doctor";
import { systemServers } from "@sagong/network/dns";
import {
  DOCKER_HUB,
  endpointsOf,
  HttpClient,
  RegistryClient,
  type RegistryEndpoint,
  type RegistrySettings,
} from "@sagong/node/images";
import { defaultAddress } from "@sagong/orchestrator/parts";

export interface DnsAndRegistryFacts {
  readonly dns: DnsFacts;
  readonly registries: readonly RegistryFacts[];
}

export interface RegistryChoice {
  /** Registries that are named in flags. */
  readonly named: readonly string[];
  readonly settings: RegistrySettings;
}

interface Context extends Pick<Io, "env" | "signal"> {
  readonly clock: Clock;
}

const DNS_LIMIT_MS = 2_000;
/** The C library waits five seconds for a dead name server before it asks the next one. */
const REGISTRY_LIMIT_MS = 6_000;
/** Resolvers use at most three servers. */
const SERVERS_MAX = 3;
const HOSTS_FILE = "/etc/hosts";

export async function readDnsAndRegistryFacts(
  choice: RegistryChoice,
  context: Context,
): Promise<DnsAndRegistryFacts> {
  const { named, settings } = choice;
  const mirrored = Object.keys(settings.mirrors ?? {}).map((one) =>
    one === "*" ? DOCKER_HUB : one,
  );
  const chosen = [...new Set([...named, ...mirrored, ...(settings.insecure ?? [])])];
  const names = named.length > 0 ? chosen : [...new Set([DOCKER_HUB, ...chosen])];
  const all = names.map((name) => ({ name, endpoints: endpointsOf(name, settings) }));
  const hosts = [...all.flatMap(({ endpoints }) => endpoints), ...endpointsOf(DOCKER_HUB, {})];
  const name = hosts.map(dnsName).find((one) => one !== undefined) ?? DOCKER_HUB;
  const outgoing = new OutgoingSettings(context.env);
  const hasProxy = ["HTTPS_PROXY", "https_proxy"].some((one) => Boolean(context.env[one]));
  const servers = await Promise.all(
    systemServers()
      .slice(0, SERVERS_MAX)
      .map((server) => probeDnsServer(server, name, context)),
  );
  // A lookup through the C library cannot be cancelled, and would keep this process alive for a
  // long time.
  const canLookUp = hasProxy || servers.some(({ error }) => error === undefined);
  const listed = namesOfHostsFile(existsSync(HOSTS_FILE) ? readFileSync(HOSTS_FILE, "utf8") : "");
  const isKnown = (one: string | undefined): boolean => !one || listed.has(one.toLowerCase());
  const registries = await Promise.all(
    all.map(async ({ name: registry, endpoints }) => ({
      name: registry,
      isChosen: chosen.includes(registry),
      endpoints: await Promise.all(
        endpoints.map(async (endpoint) =>
          canLookUp || isKnown(dnsName(endpoint))
            ? probeRegistry(endpoint, outgoing, context)
            : { host: endpoint.host, outcome: "unasked" as const },
        ),
      ),
    })),
  );
  return {
    dns: { name, servers, isNeeded: !hasProxy && defaultAddress() !== undefined },
    registries,
  };
}

/** The names that a hosts(5) file resolves, in lower case. */
export function namesOfHostsFile(text: string): ReadonlySet<string> {
  const lines = text.toLowerCase().split(/[\r\n]+/);
  return new Set(lines.flatMap((line) => line.replace(/#.*/, "").trim().split(/\s+/).slice(1)));
}

/** Undefined if the endpoint is reached without a name server. */
function dnsName({ host }: RegistryEndpoint): string | undefined {
  const name = host.replace(/:\d+$/, "").replace(/^\[|\]$/g, "");
  return isIP(name) !== 0 || /(?:^|\.)localhost$/.test(name) ? undefined : name;
}

async function probeDnsServer(
  { host, port }: { readonly host: string; readonly port: number },
  name: string,
  { clock }: Context,
): Promise<DnsFacts["servers"][number]> {
  const resolver = new Resolver({ timeout: DNS_LIMIT_MS / 2, tries: 2 });
  resolver.setServers([hostAndPort(host, port)]);
  const limit = clock.schedule(DNS_LIMIT_MS, () => resolver.cancel());
  try {
    await resolver.resolve4(name);
    return { host };
  } catch (error) {
    // A "not found" answer shows that the server works.
    if (hasCode(error, "ENOTFOUND", "ENODATA")) return { host };
    const isLate = hasCode(error, "ECANCELLED", "ETIMEOUT");
    const code = /\bE[A-Z]+\b/.exec(errorText(error))?.[0] ?? errorText(error);
    return { host, error: isLate ? `no answer within ${DNS_LIMIT_MS / 1_000} s` : code };
  } finally {
    limit.cancel();
  }
}

async function probeRegistry(
  endpoint: RegistryEndpoint,
  settings: OutgoingSettings,
  { clock, signal: stopped }: Context,
): Promise<EndpointFacts> {
  const { host } = endpoint;
  const late = new AbortController();
  const limit = clock.schedule(REGISTRY_LIMIT_MS, () =>
    late.abort(new Error(`${host} does not answer within ${REGISTRY_LIMIT_MS / 1_000} s`)),
  );
  const http = new HttpClient({ settings, connectLimit: { clock, msMax: REGISTRY_LIMIT_MS } });
  try {
    const signal = AbortSignal.any([late.signal, stopped]);
    const { isRegistry, status, date } = await new RegistryClient(endpoint, {
      http,
      signal,
      credentials: undefined,
    }).ping();
    if (!isRegistry || status >= 500)
      return {
        host,
        outcome: "failed",
        error: `${host} answers with status ${status}, expected 200 or 401 of a registry`,
      };
    const aheadMs = clock.wallMs() - Date.parse(date ?? "");
    return { host, outcome: "answered", aheadMs: Number.isNaN(aheadMs) ? undefined : aheadMs };
  } catch (error) {
    return { host, outcome: "failed", error: errorText(error) };
  } finally {
    limit.cancel();
    http.close();
  }
}
