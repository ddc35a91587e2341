/** Finds the ports of a running cluster, and asks each of them for all routes that a version may have. */
import { readdirSync, readFileSync } from "node:fs";
import { type IncomingMessage, request as plainRequest } from "node:http";
import { request as secureRequest } from "node:https";
import { text } from "node:stream/consumers";
import { RawGrpcConnection } from "../../support/raw-grpc.ts";
import { repositoryRoot } from "../../support/repository-root.ts";
import { type Fact, jsonFacts } from "./facts.ts";

type Route = readonly [path: string, body?: object];

const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
const KEY = { key: btoa("key") };
/** These routes identify the component that listens on a port. */
export const BASIC_ROUTES: readonly Route[] = [
  ["/healthz"],
  ["/health"],
  ["/version"],
  ["/metrics"],
];
/** A route with a body gets a POST. Add each new route here before a release is recorded. */
export const ALL_ROUTES: readonly Route[] = [
  ...BASIC_ROUTES,
  ...`/livez /readyz /statusz /flagz /configz /debug/vars /api /apis /openapi/v2 /openapi/v3
      /.well-known/openid-configuration /openid/v1/jwks /pods /stats/summary /metrics/resource
      /metrics/cadvisor /metrics/probes /metrics/slis /sagong/at/0s /sagong/at/0s${CONFIG_MAPS}/kept
      /sagong/history${CONFIG_MAPS} /sagong/history${CONFIG_MAPS}/kept`
    .split(/\s+/)
    .map((path): Route => [path]),
  [
    "/sagong/transaction?dryRun=All",
    { requests: [{ method: "POST", path: CONFIG_MAPS, body: { metadata: { name: "new" } } }] },
  ],
  ...["put", "range", "deleterange"].map((verb): Route => [`/v3/kv/${verb}`, KEY]),
  ...["/v3", "/v3beta"].flatMap((version) =>
    ["kv/txn", "lease/leases", "cluster/member/list", "maintenance/status", "auth/status"].map(
      (path): Route => [`${version}/${path}`, {}],
    ),
  ),
];
/** Documents whose keys are names of other things, not fixed field names. */
const UNSTRUCTURED = /^\/(?:openapi|debug|pods|stats|flagz|statusz)/;
/** Ports from this number upward are chosen at random, for services and connections. */
const FIRST_NODE_PORT = 30_000;
const TIMEOUT_MS = 20_000;
const GRPC_UNIMPLEMENTED = 12;

/** The TCP ports at 127.0.0.1 on which a program listens. */
export function readListeningPorts(): readonly number[] {
  const rows = readFileSync("/proc/net/tcp", "utf8").matchAll(/: 0100007F:(\w{4}) \S+ 0A /g);
  return [...rows]
    .map(([, port = ""]) => Number.parseInt(port, 16))
    .filter((port) => port < FIRST_NODE_PORT);
}

/** Sends requests to the ports of one cluster, with its administrator's certificate. */
export class Prober {
  readonly #identity: { readonly cert: Buffer; readonly key: Buffer };

  constructor(dataDir: string) {
    const read = (ending: string): Buffer => readFileSync(`${dataDir}/pki/admin.${ending}`);
    this.#identity = { cert: read("crt"), key: read("key") };
  }

  async routeFacts(port: number, routes: readonly Route[]): Promise<readonly Fact[]> {
    const facts: Fact[] = [[`port ${port}`, "open"]];
    if (port % 1_000 === 53) return facts; // DNS would wait for the rest of its message.
    for (const scheme of ["http", "https"]) {
      for (const [path, body] of routes) {
        const url = `${scheme}://127.0.0.1:${port}${path}`;
        const answer = await this.#request(url, body);
        if (answer instanceof Error) break; // The port does not speak this protocol to this client.
        if (answer.status !== 200) continue;
        const subject = `${body ? "POST" : "GET"} ${url}`;
        facts.push([subject, answer.type]);
        if (answer.type === "application/json" && !UNSTRUCTURED.test(path))
          facts.push(...jsonFacts(subject, answer.body));
      }
    }
    return facts;
  }

  /** Each resource that the API server announces, with its kind, verbs and short names. */
  async resourceFacts(server: string): Promise<readonly Fact[]> {
    const read = async (path: string): Promise<string> => {
      const answer = await this.#request(`${server}${path}`);
      if (answer instanceof Error) throw answer;
      return answer.body;
    };
    const { groups }: { groups: { versions: { groupVersion: string }[] }[] } = JSON.parse(
      await read("/apis"),
    );
    const paths = groups.flatMap(({ versions }) =>
      versions.map((one) => `/apis/${one.groupVersion}`),
    );
    const facts: Fact[] = [];
    for (const path of ["/api/v1", ...paths]) {
      const { resources }: { resources: Resource[] } = JSON.parse(await read(path));
      for (const { name, kind, namespaced, verbs, shortNames = [] } of resources) {
        facts.push([`${path}/${name}`, `${kind} of ${namespaced ? "a namespace" : "the cluster"}`]);
        facts.push(...verbs.map((verb): Fact => [`${path}/${name} ${verb}`, "verb"]));
        facts.push(...shortNames.map((short): Fact => [`${path}/${name} ${short}`, "short name"]));
      }
    }
    return facts;
  }

  async #request(url: string, body?: object): Promise<Answer | Error> {
    const send = url.startsWith("https") ? secureRequest : plainRequest;
    // The ports have certificates of several authorities.
    const tls = { ...this.#identity, rejectUnauthorized: false };
    const headers = body ? { "content-type": "application/json" } : {};
    const options = {
      ...tls,
      headers,
      method: body ? "POST" : "GET",
      signal: AbortSignal.timeout(TIMEOUT_MS),
    };
    const response = await new Promise<IncomingMessage | Error>((resolve) => {
      send(url, options, resolve)
        .on("error", resolve)
        .end(body && JSON.stringify(body));
    });
    if (response instanceof Error) return response;
    const [type = "no type"] = response.headers["content-type"]?.split(";") ?? [];
    return { status: response.statusCode, type, body: await text(response) };
  }
}

interface Answer {
  readonly status: number | undefined;
  readonly type: string;
  readonly body: string;
}

interface Resource {
  readonly name: string;
  readonly kind: string;
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
  readonly shortNames?: readonly string[];
}

/** The methods of our proto files that a port implements. Each gets an empty request. */
export async function grpcFacts(port: number): Promise<readonly Fact[]> {
  const connection = new RawGrpcConnection(`127.0.0.1:${port}`);
  try {
    const facts = grpcMethods().map(async (path): Promise<readonly Fact[]> => {
      const { code } = await connection.call({ path, body: new Uint8Array(), deadlineMs: 500 });
      return code === GRPC_UNIMPLEMENTED ? [] : [[`gRPC 127.0.0.1:${port}${path}`, "implemented"]];
    });
    return (await Promise.all(facts)).flat();
  } finally {
    connection.close();
  }
}

function grpcMethods(): readonly string[] {
  const folder = `${repositoryRoot()}/proto`;
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" });
  return files
    .filter((file) => file.endsWith(".proto"))
    .flatMap((file) => {
      const proto = readFileSync(`${folder}/${file}`, "utf8");
      const name = /^package (\S+);/m.exec(proto)?.[1];
      return [...proto.matchAll(/^service (\w+) \{(.*?)^\}/gms)].flatMap(([, service, body = ""]) =>
        [...body.matchAll(/^ *rpc (\w+)/gm)].map(([, method]) => `/${name}.${service}/${method}`),
      );
    });
}
