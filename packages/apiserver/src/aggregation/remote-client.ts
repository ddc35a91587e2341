/**
 * Sends requests to aggregated API servers over HTTPS. Connects directly to a service's endpoints
 * instead of using the service's address. The client certificate identifies this server.
 */
import type { ClientRequest, IncomingMessage, OutgoingHttpHeaders } from "node:http";
import { request as httpsRequest } from "node:https";
import type { User } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import type { Clock } from "@sagong/base";
import { readStream } from "@sagong/base/real";
import type { KeyPair } from "@sagong/client/pki";
import { userHeaders } from "@sagong/client/rest";
import { type ConnectToService, ServiceAgent } from "../webhook/service-agent.ts";
import type { RemoteApi } from "./remote-api.ts";

export interface RemoteRequest {
  readonly method: string;
  /** The path, including the query. */
  readonly path: string;
  readonly headers?: OutgoingHttpHeaders;
}

/** A request whose body and response are buffered, not streamed. */
export interface BufferedRequest {
  /** Default: GET. */
  readonly method?: string;
  readonly path: string;
  readonly accept: string;
  /** The request body, which is sent as JSON. */
  readonly body?: object;
}

export interface RemoteResponse {
  readonly code: number;
  readonly headers: IncomingMessage["headers"];
  readonly body: Buffer;
}

export interface RemoteClientDependencies {
  readonly connectToService: ConnectToService;
  readonly clock: Clock;
  /** Client certificate for aggregated servers. */
  readonly proxyClient: KeyPair;
}

/** The user for the aggregator's own requests, as in kube-aggregator. */
const AGGREGATOR: User = { name: "system:kube-aggregator", groups: ["system:masters"] };
const ANSWER_LIMIT_MS = 5_000;
/** Large servers have OpenAPI documents of several megabytes. */
const MAX_ANSWER_BYTES = 32 * 1024 * 1024;

export class RemoteClient {
  readonly #dependencies: RemoteClientDependencies;
  readonly #agent: ServiceAgent;

  constructor(dependencies: RemoteClientDependencies) {
    this.#dependencies = dependencies;
    this.#agent = new ServiceAgent(dependencies.connectToService);
  }

  /** Starts a request that acts for the user. The caller writes the body and ends it. */
  open(
    { service, tls }: RemoteApi,
    { headers, ...request }: RemoteRequest,
    user: User,
  ): ClientRequest {
    const { namespace, name, port } = service;
    const { cert, key } = this.#dependencies.proxyClient;
    return httpsRequest({
      ...request,
      ...tls,
      cert,
      key,
      agent: this.#agent,
      host: `${name}.${namespace}.svc`,
      port,
      headers: { ...headers, ...userHeaders(user, "x-remote-") },
    });
  }

  /** Rejects if there is no complete response within the timeout. */
  async ask(
    api: RemoteApi,
    { method = "GET", path, accept, body }: BufferedRequest,
    user: User = AGGREGATOR,
  ): Promise<RemoteResponse> {
    const content = body === undefined ? undefined : writeJson(body);
    const type = content === undefined ? {} : { "content-type": "application/json" };
    const request = this.open(api, { method, path, headers: { accept, ...type } }, user);
    const late = new Error(`no answer within ${ANSWER_LIMIT_MS} ms`);
    const timer = this.#dependencies.clock.schedule(ANSWER_LIMIT_MS, () => request.destroy(late));
    try {
      return await sendAndReadResponse(request, content);
    } finally {
      timer.cancel();
    }
  }

  close(): void {
    this.#agent.destroy();
  }
}

function sendAndReadResponse(
  request: ClientRequest,
  content: string | undefined,
): Promise<RemoteResponse> {
  return new Promise((resolve, reject) => {
    request.on("error", reject);
    request.on("response", (response) => {
      response.on("error", reject);
      readWholeBody(response).then((body) => {
        resolve({ code: response.statusCode ?? 0, headers: response.headers, body });
      }, reject);
    });
    // With a string body, Node.js would also send the headers as UTF-8. A user's name would then be
    // encoded twice.
    request.end(content === undefined ? undefined : Buffer.from(content));
  });
}

function readWholeBody(response: IncomingMessage): Promise<Buffer> {
  return readStream(
    response,
    MAX_ANSWER_BYTES,
    () => new Error(`the answer has more than ${MAX_ANSWER_BYTES} bytes`),
  );
}
