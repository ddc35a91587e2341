/**
 * Forwards a user's request to the server of an APIService. The server's response is returned
 * unchanged, as fast as the client reads. Also supports watches and protocol upgrades
 * (kube-aggregator, handler_proxy.go).
 */
import type { User } from "@sagong/api";
import { type Clock, errorText } from "@sagong/base";
import { type UpgradeResponse, waitForResponse } from "@sagong/client/streaming";
import type { HttpRequest, HttpResponse } from "@sagong/rpc";
import { isIdentityHeader, type RequestHeaderNames } from "../../authentication/request-headers.ts";
import { forwardBody } from "../forward-body.ts";
import { sendText } from "../http-exchange.ts";
import { pipeConnections } from "../pipe-connections.ts";
import { responseHeaders, requestHeaders } from "./proxied-headers.ts";
import { sendBody } from "./send-body.ts";
import type { RequestUrl } from "../request-info.ts";
import type { RemoteApi } from "../../aggregation/remote-api.ts";
import type { RemoteClient } from "../../aggregation/remote-client.ts";

export interface ForwardedRequest {
  readonly request: HttpRequest;
  readonly response: HttpResponse;
  readonly url: RequestUrl;
  readonly user: User;
  readonly signal: AbortSignal;
}

export interface ForwardDependencies {
  readonly remote: RemoteClient;
  readonly clock: Clock;
  /** Additional identity headers to remove from requests, because the other server would trust them. */
  readonly identityHeaders?: RequestHeaderNames | undefined;
}

/**
 * Resolves when the response has been forwarded, or when the client's and the server's connections
 * are joined.
 */
export async function forwardRequest(
  { request, response, url, user, signal }: ForwardedRequest,
  api: RemoteApi,
  { remote, clock, identityHeaders }: ForwardDependencies,
): Promise<void> {
  const refuse = (code: number, text: string): Promise<void> => {
    response.setHeader("content-type", "text/plain; charset=utf-8");
    return sendText(response, { code, body: `${text}\n`, request });
  };
  if (!api.isAvailable) return refuse(503, "service unavailable");
  const isUpgrade = request.takeConnection !== undefined;
  const headers = requestHeaders(request, { path: url.path, isUpgrade });
  for (const name of Object.keys(headers))
    if (identityHeaders && isIdentityHeader(name, identityHeaders)) delete headers[name];
  const { method } = request;
  const outgoing = remote.open(api, { method, path: url.path + url.search, headers }, user);
  const answered = waitForResponse(outgoing, signal);
  answered.catch(() => {}); // Awaited below, while the body is being sent.
  if (isUpgrade) outgoing.end();
  else void sendBody(request, outgoing);
  let answer: UpgradeResponse;
  try {
    answer = await answered;
  } catch (error) {
    return refuse(503, `error trying to reach service: ${errorText(error)}`);
  }
  const { answer: head, connection } = answer;
  if (connection && request.takeConnection) {
    response.statusCode = 101; // Reported in metrics. The client receives the server's own response.
    // Not awaited, because it may last longer than the request timeout.
    void pipeConnections(
      { client: request.takeConnection(), server: connection, answer: head },
      clock,
    );
    return;
  }
  const { statusCode = 502 } = head;
  // Clients would send their credentials to the new address (CVE-2022-3172).
  if (statusCode >= 300 && statusCode < 400 && head.headers.location !== undefined) {
    head.destroy();
    return refuse(502, "the backend attempted to redirect this request, which is not permitted");
  }
  response.statusCode = statusCode;
  for (const [name, values] of responseHeaders(head)) response.setHeader(name, values);
  await forwardBody(head, response);
}
