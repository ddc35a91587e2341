/** Requests of the API server to node agents. A request may also switch to another protocol. */
import { request as httpsRequest } from "node:https";
import { type UpgradeResponse, waitForResponse } from "../streaming/upgrade-response.ts";
import type { AgentAddress } from "./agent-address.ts";
import { connectToAgent, type NodeClient } from "./connect-to-agent.ts";

export interface AgentRequest extends AgentAddress {
  readonly path: string;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** Aborts the request or the response. */
  readonly signal: AbortSignal;
}

/** Rejects with the system's error if the agent does not answer. */
export async function requestAgent(
  { path, method = "GET", headers = {}, body, signal, ...agent }: AgentRequest,
  client: NodeClient,
): Promise<UpgradeResponse> {
  const { host, port } = agent;
  const connection = await connectToAgent(agent, client, signal);
  const createConnection = (): typeof connection => connection;
  const request = httpsRequest({ host, port, path, method, headers, createConnection });
  request.end(body);
  return waitForResponse(request, signal);
}
