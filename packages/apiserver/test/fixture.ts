/**
 * An API server for tests that act as clients. It serves HTTPS on its own port, has its own CA, and
 * stores objects in memory. Requests are sent with Node's own HTTP clients, so that tests see every
 * header and body.
 */
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import type { IncomingHttpHeaders, IncomingMessage } from "node:http";
import { type ClientHttp2Session, connect } from "node:http2";
import { Agent, request as httpsRequest } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { API_SERVER_ADD_ONS } from "@sagong/addons/apiserver";
import { type Clock, type LogRecord, createLogger, seededRandom } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { type KeyPair, openFrontProxy, openPki, openServiceAccountKey } from "@sagong/client/pki";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import type { AuditTrail } from "../src/audit/audit-trail.ts";
import { ServiceAccountTokens } from "../src/authentication/service-account-tokens.ts";
import type { PriorityAndFairness } from "../src/fairness/priority-and-fairness.ts";
import type { RemoteObjects } from "../src/registry/other-servers.ts";
import type { Registry } from "../src/registry/registry.ts";
import { AccessControl } from "../src/server/access-control.ts";
import { ApiServer, type ApiServerListenOptions } from "../src/server/api-server.ts";
import { openAggregation } from "../src/server/parts/open-aggregation.ts";

export interface SentRequest {
  readonly method?: string;
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** An object is sent as JSON, with the JSON content type. */
  readonly body?: unknown;
  /** Default: "admin". */
  readonly as?: "admin" | "nobody" | "stranger";
  readonly http?: 1 | 2;
}

export interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly bytes: Buffer;
  readonly text: string;
  /** Parses the text as JSON. */
  json(): Tree;
}

/** Any JSON object. Tests read its fields with `at`. */
export type Tree = Readonly<Record<string, unknown>>;

export interface LineStream {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  /** Resolves with undefined after the end of the stream. */
  next(): Promise<Tree | undefined>;
  /** Returns all remaining lines when the stream has ended. */
  readRemaining(): Promise<Tree[]>;
  stop(): void;
}

export interface ServerFixture {
  readonly cluster: MemoryCluster;
  readonly port: number;
  readonly tls: { readonly ca: string } & KeyPair;
  /** Client certificate of jane, who sends requests with `as: "stranger"`. */
  readonly strangerTls: KeyPair;
  /** CA with which aggregated servers verify the API server's client certificate. */
  readonly frontProxyCa: string;
  readonly remote: RemoteObjects | undefined;
  readonly clock: Clock;
  /** Server certificate for a node agent on 127.0.0.1. */
  readonly nodeTls: KeyPair;
  send(request: SentRequest): Promise<Answer>;
  /** Returns the unchanged body. */
  readRawBody(request: SentRequest): Promise<Buffer>;
  /** Sends a request for a watch, whose events are read line by line. */
  open(request: SentRequest): Promise<LineStream>;
  /** Sends a request whose response is read in parts. */
  begin(request: SentRequest): Promise<StreamingResponse>;
  /**
   * Rejects if the server has logged an error, because a client's request must never cause a server
   * error.
   */
  close(): Promise<void>;
}

export interface ServerExtras {
  /** Whether the server supports aggregated servers. */
  readonly aggregates?: boolean;
  readonly audit?: AuditTrail;
  readonly fairnessOf?: (registry: Registry) => PriorityAndFairness;
}

export async function openServer(
  options: Partial<ApiServerListenOptions> = {},
  { aggregates = false, audit, fairnessOf }: ServerExtras = {},
): Promise<ServerFixture> {
  const clock = realClock();
  const dir = await mkdtemp(join(tmpdir(), "sagong-apiserver-"));
  const pki = await openPki(dir, { clock });
  const access = new AccessControl(undefined, API_SERVER_ADD_ONS.secretAnnotation);
  const cluster = await openMemoryCluster({ clock, authorizer: access.authorizer });
  access.start(cluster.registry, clock, { addOns: API_SERVER_ADD_ONS });
  const pairs = {
    admin: await pki.clientCertificate("admin", {
      commonName: "kubernetes-admin",
      organization: "system:masters",
    }),
    stranger: await pki.clientCertificate("stranger", {
      commonName: "jane",
      organization: "developers",
    }),
    nobody: undefined,
  };
  const errors: LogRecord[] = [];
  const logger = createLogger("error", (record) => errors.push(record));
  const tokens = new ServiceAccountTokens({
    client: cluster.client,
    openKey: () => openServiceAccountKey(dir),
    clock,
    logger,
    newUid: randomUUID,
  });
  const frontProxy = openFrontProxy(join(dir, "front-proxy"), { clock });
  const nodeClient = { ...pairs.admin, ca: pki.ca, kubelets: { ca: undefined } };
  const random = seededRandom(1);
  const { client, registry } = cluster;
  const proxyClient = frontProxy.client;
  const aggregation = aggregates
    ? openAggregation({ client, registry, clock, random, logger, nodeClient, proxyClient })
    : undefined;
  const server = await ApiServer.listen(
    {
      host: "127.0.0.1",
      port: 0,
      tls: { ...pki.apiServer, ca: pki.ca },
      version: "0.0.0",
      ...options,
    },
    {
      registry: cluster.registry,
      schema: cluster.schema,
      clock,
      random,
      logger,
      tokens,
      openId: { issuer: tokens.settings.issuers[0] ?? "", keys: () => tokens.keys.verifying },
      isStoreReady: () => Promise.resolve(true),
      nodeClient,
      agentActions: API_SERVER_ADD_ONS.agentActions,
      aggregation,
      audit,
      fairness: fairnessOf?.(registry),
    },
  );
  aggregation?.apis.start();
  const transport = new Transport(server.port, pki.ca, pairs);
  return {
    cluster,
    port: server.port,
    tls: { ca: pki.ca, ...pairs.admin },
    strangerTls: pairs.stranger,
    frontProxyCa: frontProxy.ca,
    remote: aggregation?.objects,
    clock,
    nodeTls: await pki.nodeCertificate("node-1", ["127.0.0.1"]),
    send: (request) => transport.send(request),
    readRawBody: async (request) => bytesOf(await transport.begin(request)),
    open: (request) => transport.open(request),
    begin: (request) => transport.begin(request),
    close: async () => {
      transport.close();
      await server.close();
      await aggregation?.apis.close();
      await access.close();
      await cluster.close();
      await rm(dir, { recursive: true });
      if (errors.length > 0)
        throw new Error(`the server logged errors: ${JSON.stringify(errors, undefined, 2)}`);
    },
  };
}

export interface StreamingResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: AsyncIterable<Buffer>;
  destroy(): void;
}

type Identity = "admin" | "nobody" | "stranger";

export class Transport {
  readonly #port: number;
  readonly #ca: string;
  readonly #pairs: Readonly<Record<Identity, KeyPair | undefined>>;
  readonly #agents = new Map<Identity, Agent>();
  readonly #sessions = new Map<Identity, ClientHttp2Session>();

  constructor(port: number, ca: string, pairs: Readonly<Record<Identity, KeyPair | undefined>>) {
    this.#port = port;
    this.#ca = ca;
    this.#pairs = pairs;
  }

  close(): void {
    for (const agent of this.#agents.values()) agent.destroy();
    for (const session of this.#sessions.values()) session.destroy();
  }

  async send(request: SentRequest): Promise<Answer> {
    return collectAnswer(await this.begin(request));
  }

  async open(request: SentRequest): Promise<LineStream> {
    return toLineStream(await this.begin(request));
  }

  begin(request: SentRequest): Promise<StreamingResponse> {
    return request.http === 2 ? this.#beginHttp2(request) : this.#beginHttp1(request);
  }

  async #beginHttp1({ as = "admin", ...request }: SentRequest): Promise<StreamingResponse> {
    const agent =
      this.#agents.get(as) ?? new Agent({ keepAlive: true, ca: this.#ca, ...this.#pairs[as] });
    this.#agents.set(as, agent);
    const { path, headers, body, method } = prepareRequest(request);
    const outgoing = httpsRequest({
      host: "127.0.0.1",
      port: this.#port,
      agent,
      method,
      path,
      headers,
    });
    outgoing.end(body);
    const [incoming] = (await once(outgoing, "response")) as [IncomingMessage]; // Node emits the event with this type.
    return {
      status: incoming.statusCode ?? 0,
      headers: incoming.headers,
      body: incoming,
      destroy: () => incoming.destroy(),
    };
  }

  async #beginHttp2({ as = "admin", ...request }: SentRequest): Promise<StreamingResponse> {
    const session =
      this.#sessions.get(as) ??
      connect(`https://127.0.0.1:${this.#port}`, { ca: this.#ca, ...this.#pairs[as] });
    this.#sessions.set(as, session);
    const { path, headers, body, method } = prepareRequest(request);
    const stream = session.request(
      { ":method": method, ":path": path, ...headers },
      { endStream: body === undefined },
    );
    if (body !== undefined) stream.end(body);
    const [head] = (await once(stream, "response")) as [IncomingHttpHeaders]; // Node emits the event with this type.
    const { ":status": status, ...rest } = head;
    return {
      status: Number(status),
      headers: rest,
      body: stream,
      destroy: () => stream.destroy(),
    };
  }
}

interface PreparedRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | Buffer | undefined;
}

function prepareRequest({
  method = "GET",
  path,
  headers = {},
  body,
}: SentRequest): PreparedRequest {
  if (body === undefined) return { method, path, headers, body };
  const isRaw = typeof body === "string" || Buffer.isBuffer(body);
  const bytes = isRaw ? Buffer.from(body) : Buffer.from(JSON.stringify(body));
  const type: Record<string, string> = isRaw ? {} : { "content-type": "application/json" };
  // Node assumes that some methods have no body, and would send it without a length or chunks.
  const length = String(bytes.length);
  return { method, path, headers: { ...type, "content-length": length, ...headers }, body: bytes };
}

async function bytesOf({ body }: Pick<StreamingResponse, "body">): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of body) chunks.push(chunk);
  return Buffer.concat(chunks);
}

async function collectAnswer({ status, headers, body }: StreamingResponse): Promise<Answer> {
  const bytes = await bytesOf({ body });
  const text = bytes.toString("utf8");
  return { status, headers, bytes, text, json: () => JSON.parse(text) as Tree }; // Tests expect objects.
}

async function toLineStream(begun: StreamingResponse): Promise<LineStream> {
  async function* parseLines(): AsyncGenerator<Tree> {
    let pending = "";
    for await (const chunk of begun.body) {
      pending += chunk.toString("utf8");
      const whole = pending.split("\n");
      pending = whole.pop() ?? "";
      for (const line of whole) yield JSON.parse(line) as Tree; // Each line is an object.
    }
  }
  const events = parseLines();
  return {
    status: begun.status,
    headers: begun.headers,
    next: async () => {
      const result = await events.next();
      return result.done ? undefined : result.value;
    },
    readRemaining: async () => {
      const all: Tree[] = [];
      for await (const event of events) all.push(event);
      return all;
    },
    stop: () => begun.destroy(),
  };
}

/** Returns the value at a path in a JSON value: `at(pod, "spec.containers.0.name")`. */
export function at(value: unknown, path: string): unknown {
  let here = value;
  for (const step of path.split(".")) {
    if (typeof here !== "object" || here === null) return undefined;
    here = (here as Readonly<Record<string, unknown>>)[step]; // Every object may be read in this way.
  }
  return here;
}

export function textAt(value: unknown, path: string): string {
  return String(at(value, path));
}
