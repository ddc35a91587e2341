/**
 * `--discovery-srv`: finds members by a domain's SRV records, like etcd's clients.
 * `_etcd-client-ssl._tcp` lists members with TLS, and `_etcd-client._tcp` lists members without
 * TLS.
 */
import type { SrvRecord } from "node:dns";
import { resolveSrv } from "node:dns/promises";
import { errorText } from "@sagong/base";
import { KV_EXIT, KvError } from "./kv-error.ts";

export interface Discovery {
  readonly domain: string;
  /** Suffix of the service names, for domains with several stores. May be empty. */
  readonly serviceName: string;
}

type LookUp = (name: string) => Promise<readonly SrvRecord[]>;

/**
 * Returns the endpoints as URLs, with TLS endpoints first. Throws `KvError` if the domain has
 * neither record.
 */
export async function discoverEndpoints(
  { domain, serviceName }: Discovery,
  lookUp: LookUp = resolveSrv,
): Promise<readonly string[]> {
  const suffix = serviceName === "" ? "" : `-${serviceName}`;
  const urlsOf = async (service: string, scheme: string): Promise<readonly string[]> => {
    const records = await lookUp(`_${service}${suffix}._tcp.${domain}`);
    return records.map(({ name, port }) => `${scheme}://${name.replace(/\.$/, "")}:${port}`);
  };
  const found = await Promise.allSettled([
    urlsOf("etcd-client-ssl", "https"),
    urlsOf("etcd-client", "http"),
  ]);
  const urls = found.flatMap((outcome) => (outcome.status === "fulfilled" ? outcome.value : []));
  if (urls.length > 0) return urls;
  const reasons = found.flatMap((outcome) =>
    outcome.status === "rejected" ? [errorText(outcome.reason)] : [],
  );
  const why = reasons.length === 0 ? "its records are empty" : reasons.join(" and ");
  throw new KvError(
    KV_EXIT.failure,
    `--discovery-srv ${JSON.stringify(domain)} has no endpoints: ${why}`,
  );
}
