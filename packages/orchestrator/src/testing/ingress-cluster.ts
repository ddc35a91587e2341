/**
 * Runs an ingress controller on an in-memory API server, with test servers behind it. Everything
 * uses loopback addresses.
 */
import { once } from "node:events";
import {
  type IncomingMessage,
  type OutgoingHttpHeaders,
  request as httpRequest,
  type RequestOptions,
  Server,
} from "node:http";
import type { AddressInfo, Server as NetServer } from "node:net";
import type { Service, ServicePort } from "@sagong/api/gen/core-v1";
import type { Endpoint } from "@sagong/api/gen/discovery-v1";
import type { IngressSpec } from "@sagong/api/gen/networking-v1";
import { ENDPOINT_SLICES, INGRESSES, NAMESPACES, SERVICES } from "@sagong/api/resources";
import { delay, seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import type { ObjectClient } from "@sagong/client/object-client";
import { type RunningIngress, startIngress } from "@sagong/network/ingress/start-ingress";
import { openMemoryCluster } from "./memory-cluster.js";

export interface IngressCluster {
  readonly client: ObjectClient;
  readonly ingress: RunningIngress;
  /** Starts a server that is closed together with the cluster. */
  listen(server: NetServer | Server): Promise<number>;
  /** Creates a service whose endpoints are loopback addresses with these ports. */
  serve(
    name: string,
    ports: readonly (number | EndpointAt)[],
    port?: Partial<ServicePort>,
  ): Promise<void>;
  route(name: string, spec: IngressSpec): Promise<void>;
  /** Sends a request like a browser for `http://HOST/PATH`, but to the ingress's own port. */
  get(url: string, options?: AskOptions): Promise<TestAnswer>;
  /** Repeats a request until the response is the wanted one. */
  until(url: string, isWanted: (answer: TestAnswer) => boolean): Promise<TestAnswer>;
  close(): Promise<void>;
}

export interface AskOptions extends Omit<RequestOptions, "headers"> {
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: string;
}

export interface EndpointAt {
  readonly port: number;
  readonly conditions: Endpoint["conditions"];
}

export interface TestAnswer {
  readonly status: number | undefined;
  readonly headers: IncomingMessage["headers"];
  readonly text: string;
}

const namespace = "default";
const HOST = "127.0.0.1";
const POLL_MS = 10;

export async function openIngressCluster(): Promise<IngressCluster> {
  const clock = realClock();
  const cluster = await openMemoryCluster({ clock });
  const { client } = cluster;
  await client.create(NAMESPACES, { metadata: { name: "kube-system" } });
  const ingress = await startIngress(
    { hosts: [HOST], httpPort: 0, httpsPort: 0, graceMs: 0 },
    { client, clock, random: seededRandom(1), logger: silentLogger },
  );
  await ingress.synced;
  const servers: NetServer[] = [];
  const get: IngressCluster["get"] = async (url, { body, headers, ...options } = {}) => {
    const { host, pathname, search } = new URL(url);
    const sent = httpRequest({
      host: HOST,
      port: ingress.ports.http,
      path: pathname + search,
      headers: { host, ...headers },
      agent: false,
      ...options,
    });
    sent.end(body);
    const [response] = (await once(sent, "response")) as [IncomingMessage];
    const text = (await response.setEncoding("utf8").toArray()).join("");
    return { status: response.statusCode, headers: response.headers, text };
  };
  return {
    client,
    ingress,
    get,
    listen: async (server) => {
      server.listen(0, HOST);
      await once(server, "listening");
      servers.push(server);
      return (server.address() as AddressInfo).port; // The address of a TCP server.
    },
    serve: async (name, places, port) => {
      const service: Service = {
        metadata: { namespace, name },
        spec: { ports: [{ name: "web", port: 80, ...port }] },
      };
      await client.create(SERVICES, service);
      for (const [i, place] of places.entries()) {
        const at = typeof place === "number" ? { port: place, conditions: { ready: true } } : place;
        await client.create(ENDPOINT_SLICES, {
          metadata: {
            namespace,
            name: `${name}-${i}`,
            labels: { "kubernetes.io/service-name": name },
          },
          addressType: "IPv4",
          ports: [{ name: port?.name ?? "web", port: at.port, protocol: "TCP" }],
          endpoints: [{ addresses: [HOST], conditions: at.conditions }],
        });
      }
    },
    route: async (name, spec) => {
      await client.create(INGRESSES, { metadata: { namespace, name }, spec });
    },
    until: async (url, isWanted) => {
      for (;;) {
        const answer = await get(url);
        if (isWanted(answer)) return answer;
        await delay(clock, POLL_MS);
      }
    },
    close: async () => {
      await ingress.close();
      for (const server of servers) {
        if (server instanceof Server) server.closeAllConnections();
        server.close();
      }
      await cluster.close();
    },
  };
}

/** An ingress with one rule and one path, which leads to port 80 of the service. */
export function ruleTo(
  service: string,
  {
    host,
    path = "/",
    pathType = "Prefix",
  }: { host?: string; path?: string; pathType?: string } = {},
): IngressSpec {
  const backend = { service: { name: service, port: { number: 80 } } };
  return { rules: [{ ...(host ? { host } : {}), http: { paths: [{ path, pathType, backend }] } }] };
}
