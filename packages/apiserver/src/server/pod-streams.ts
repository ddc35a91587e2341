/**
 * pods/exec, attach and portforward: joins the client's connection with a connection to the pod's
 * node agent, and forwards the bytes unchanged. Thus clients can use every protocol that the agent
 * supports. Protocols are translated only for older kubelets (spdy-translation.ts).
 */
import {
  ApiError,
  badRequest,
  parseQueryBoolean,
  type ObjectKey,
  type ServedDefinition,
} from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { POD } from "@sagong/api/kinds";
import { errorText } from "@sagong/base";
import { requestAgent } from "@sagong/client/agent";
import type { UpgradeResponse, RequestedStreams } from "@sagong/client/streaming";
import { protocolsWithoutToken } from "../authentication/bearer-tokens.ts";
import { sendText } from "./http-exchange.ts";
import { pipeConnections } from "./pipe-connections.ts";
import { findAgentAddress, chooseContainer } from "./pod-agent.ts";
import { readBody } from "./read-body.ts";
import type { RequestUrl } from "./request-info.ts";
import type { ResourceCall } from "./resource-request.ts";
import { spdyTranslation } from "./spdy-translation.ts";

/** Resolves when both sides have disconnected. Throws `ApiError`. */
export async function connectPod(call: ResourceCall<ServedDefinition>): Promise<void> {
  const { info, request, response, server, url, signal } = call;
  const key = { namespace: info.namespace ?? "", name: info.name ?? "" };
  const pod = await server.registry.get(POD, key);
  const path = agentPath(pod, key, { url, subresource: info.subresource ?? "" });
  const { nodeName } = pod.spec ?? {};
  if (!nodeName) throw badRequest(`pod ${key.name} does not have a host assigned`);
  if (!request.takeConnection) throw badRequest("Upgrade request required");
  const address = await findAgentAddress(server.registry, nodeName);
  const command = info.subresource === "portforward" ? undefined : wantedStreams(url);
  const translation = spdyTranslation({ request, clock: server.clock, command }, address);
  const headers = translation?.headers ?? forwardedHeaders(request.headers);
  let answered: UpgradeResponse;
  try {
    const method = translation ? "POST" : request.method;
    answered = await requestAgent({ ...address, path, method, headers, signal }, server.nodeClient);
  } catch (error) {
    throw new ApiError(
      "InternalError",
      `error dialing backend: dial tcp ${address.host}:${address.port}: ${errorText(error)}`,
    );
  }
  const { answer, connection: agent } = answered;
  if (!agent) {
    const body = await readBody(answer);
    response.setHeader("content-type", answer.headers["content-type"] ?? "text/plain");
    return sendText(response, { code: answer.statusCode ?? 500, body, request });
  }
  response.statusCode = 101; // Reported in metrics and the audit log. The client receives the agent's own response.
  call.onResponseStart?.(101);
  if (translation) return translation.join(agent);
  await pipeConnections({ client: request.takeConnection(), server: agent, answer }, server.clock);
}

/**
 * Builds the kubelet's path and parameters. Some of their names differ from the API's names. Throws
 * `ApiError`.
 */
function agentPath(
  pod: Pod,
  key: ObjectKey,
  { url, subresource }: { readonly url: RequestUrl; readonly subresource: string },
): string {
  const parameters = url.searchParams;
  const query = new URLSearchParams();
  const names = [key.namespace ?? "", key.name];
  if (subresource === "portforward") {
    const ports = parameters.getAll("ports").join(",");
    return `/portForward/${names.map(encodeURIComponent).join("/")}${ports && `?port=${encodeURIComponent(ports)}`}`;
  }
  names.push(chooseContainer(pod, key, parameters.get("container") || undefined));
  for (const [ours, theirs] of STREAM_PARAMETERS) {
    if (parseQueryBoolean(parameters.get(ours))) query.set(theirs, "1");
  }
  for (const word of parameters.getAll("command")) query.append("command", word);
  return `/${subresource}/${names.map(encodeURIComponent).join("/")}?${query.toString()}`;
}

const STREAM_PARAMETERS = [
  ["stdin", "input"],
  ["stdout", "output"],
  ["stderr", "error"],
  ["tty", "tty"],
] as const;

function wantedStreams({ searchParams }: RequestUrl): RequestedStreams {
  const isAsked = (name: string): boolean => parseQueryBoolean(searchParams.get(name)) ?? false;
  const tty = isAsked("tty");
  // A terminal has a single output stream.
  const stderr = isAsked("stderr") && !tty;
  return { stdin: isAsked("stdin"), stdout: isAsked("stdout"), stderr, tty };
}

/** Headers of the handshake. The client's credentials are not forwarded: the agent authenticates the API server. */
function forwardedHeaders(
  headers: Readonly<Record<string, string | undefined>>,
): Readonly<Record<string, string>> {
  const passed: Record<string, string> = { connection: "Upgrade" };
  for (const [name, value] of Object.entries(headers)) {
    const isHandshake =
      name === "upgrade" || name.startsWith("sec-websocket-") || name.startsWith("x-stream-");
    if (isHandshake && value !== undefined)
      passed[name] = name === "sec-websocket-protocol" ? protocolsWithoutToken(value) : value;
  }
  return passed;
}
