/**
 * Updates a balancer's list of API servers with the endpoints of the service `kubernetes`. The list
 * is also stored in a file. The file lets the machine use another server if its only configured
 * server is gone at startup.
 */
import { existsSync, readFileSync } from "node:fs";
import { ENDPOINT_SLICES } from "@sagong/api";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { type Clock, errorText, hostAndPort, type Logger, sleep } from "@sagong/base";
import { replaceFile } from "@sagong/base/real";
import type { ObjectClient } from "@sagong/client";
import type { ApiBalancer } from "./api-balancer.ts";

export interface ServerDiscoveryOptions {
  /** File for the list. */
  readonly file: string;
  /** API server on this machine. Undefined if there is none. */
  readonly preferred: string | undefined;
  /**
   * URL at which the node joined the cluster. Always tried last. A load balancer's URL keeps
   * working even after all known machines were replaced.
   */
  readonly joined?: string;
}

export interface ServerDiscoveryDependencies {
  readonly balancer: Pick<ApiBalancer, "setServers">;
  /** Client that connects through the balancer. */
  readonly client: Pick<ObjectClient, "get">;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The endpoint slice of the service `kubernetes`. */
export const API_SERVERS = { namespace: "default", name: "kubernetes" } as const;
const LOOK_MS = 5_000;

/** The stored list. Empty if the file does not exist. */
export function readServers(file: string): readonly string[] {
  if (!existsSync(file)) return [];
  const urls: unknown = JSON.parse(readFileSync(file, "utf8"));
  return Array.isArray(urls) ? urls.map(String).filter((url) => URL.canParse(url)) : [];
}

/** Starts to follow the servers. Returns a function that stops it. */
export function startServerDiscovery(
  { file, preferred, joined }: ServerDiscoveryOptions,
  { balancer, client, clock, logger }: ServerDiscoveryDependencies,
): () => Promise<void> {
  const closing = new AbortController();
  const { signal } = closing;
  const follow = async (): Promise<void> => {
    let known = "";
    while (!signal.aborted) {
      try {
        const urls = await fetchServers(client, signal);
        const others = urls.filter((url) => url !== preferred);
        const servers = preferred === undefined ? others : [preferred, ...others];
        const text = `${JSON.stringify(servers)}\n`;
        // An empty list is ignored. It only occurs while a cluster starts.
        if (urls.length > 0 && text !== known) {
          known = text;
          balancer.setServers([
            ...new Set([...servers, ...(joined === undefined ? [] : [joined])]),
          ]);
          replaceFile(file, text);
          logger.info("API servers", { servers: servers.join(",") });
        }
      } catch (error) {
        logger.debug("cannot get the list of API servers", { error: errorText(error) });
      }
      await sleep(clock, LOOK_MS, signal);
    }
  };
  const done = follow();
  return async () => {
    closing.abort(new Error("closed"));
    await done;
  };
}

async function fetchServers(
  client: ServerDiscoveryDependencies["client"],
  signal: AbortSignal,
): Promise<readonly string[]> {
  return serversOf(await client.get(ENDPOINT_SLICES, API_SERVERS, { signal }));
}

/** URLs of the API servers that run. `slice` is `API_SERVERS`. */
export function serversOf({ endpoints, ports }: EndpointSlice): readonly string[] {
  const port = ports?.[0]?.port ?? 443;
  return endpoints.flatMap(({ addresses }) =>
    addresses.map((address) => `https://${hostAndPort(address, port)}`),
  );
}
