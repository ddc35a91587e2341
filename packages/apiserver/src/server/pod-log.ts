/** pods/log: forwards the log from the pod's node agent as it arrives. */
import type { IncomingMessage } from "node:http";
import { ApiError, badRequest, type ObjectKey, parseLogOptions } from "@sagong/api";
import { POD } from "@sagong/api/kinds";
import { errorText } from "@sagong/base";
import { type AgentAddress, requestAgent } from "@sagong/client/agent";
import type { HttpRequest, HttpResponse } from "@sagong/rpc";
import { forwardBody } from "./forward-body.ts";
import { protocolOfStream, sendOverSocket } from "./log-websocket.ts";
import { findAgentAddress, chooseContainer } from "./pod-agent.ts";
import { readBody } from "./read-body.ts";
import type { RequestUrl } from "./request-info.ts";
import type { ApiServerDependencies } from "./server-parts.ts";
import { isWebSocketRequest } from "./watch-websocket.ts";

export interface LogCall {
  readonly url: RequestUrl;
  readonly request: HttpRequest;
  readonly response: HttpResponse;
}

export async function sendPodLog(
  { url, request, response }: LogCall,
  key: ObjectKey,
  { registry, nodeClient }: ApiServerDependencies,
): Promise<void> {
  parseLogOptions(url.searchParams, key.name); // Validates the options here; the agent parses them again.
  const isSocket = isWebSocketRequest(request);
  const protocol = isSocket ? protocolOfStream(request) : undefined;
  const pod = await registry.get(POD, key);
  const container = chooseContainer(pod, key, url.searchParams.get("container") ?? undefined);
  if (!pod.spec?.nodeName) return sendEmptyLog(response);
  const address = await findAgentAddress(registry, pod.spec.nodeName);
  const names = [key.namespace ?? "", key.name, container];
  const path = `/containerLogs/${names.map(encodeURIComponent).join("/")}${url.search}`;
  const answer = await openAgentLog({ ...address, path, signal: request.signal }, { nodeClient });
  if (isSocket) {
    response.statusCode = 101; // Reported in metrics and the audit log.
    return sendOverSocket(answer, request, protocol);
  }
  response.setHeader("content-type", "text/plain");
  response.statusCode = 200;
  await forwardBody(answer, response);
}

/** The answer for a pod without a node. It is no error, so that `kubectl logs` succeeds for a deployment. */
export function sendEmptyLog(response: HttpResponse): void {
  response.statusCode = 204;
  response.end();
}

/** Rejects with `ApiError` if the agent does not answer, or has no such log. */
export async function openAgentLog(
  asked: AgentAddress & { readonly path: string; readonly signal: AbortSignal },
  { nodeClient }: Pick<ApiServerDependencies, "nodeClient">,
): Promise<IncomingMessage> {
  const { host, port, path } = asked;
  const { answer } = await requestAgent(asked, nodeClient).catch((error: unknown) => {
    throw new ApiError(
      "InternalError",
      `Get "https://${host}:${port}${path}": ${errorText(error)}`,
    );
  });
  if (answer.statusCode !== 200) throw badRequest((await readBody(answer)).toString("utf8"));
  return answer;
}
