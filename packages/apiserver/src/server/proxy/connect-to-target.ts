/** Opens connections for proxied requests. Pods are reached through the agents of their nodes. */
import type { Duplex } from "node:stream";
import { connect as connectTls } from "node:tls";
import { badRequest } from "@sagong/api";
import { specialIpError } from "@sagong/api/meta";
import { errorText } from "@sagong/base";
import { connectToAgent, type NodeClient, requestAgent } from "@sagong/client/agent";
import {
  causeOf,
  openForwardedPort,
  PORT_FORWARD_HEADERS,
  SpdyConnection,
} from "@sagong/client/streaming";
import type { Registry } from "../../registry/registry.ts";
import { findAgentAddress } from "../pod-agent.ts";
import { readBody } from "../read-body.ts";
import {
  type NodeTarget,
  type PodTarget,
  type ProxyTarget,
  unreachableServiceError,
} from "./proxy-target.ts";

export interface TargetConnection {
  readonly connection: Duplex;
  /**
   * Resolves when the connection has ended. The value is the other side's error, if there was one.
   */
  readonly failure: Promise<string | undefined>;
}

export interface DialDependencies {
  readonly registry: Registry;
  readonly nodeClient: NodeClient;
  readonly signal: AbortSignal;
}

/** Throws `ApiError`. */
export async function connectToTarget(
  target: ProxyTarget,
  dialler: DialDependencies,
): Promise<TargetConnection> {
  return target.kind === "node" ? connectToNode(target, dialler) : connectToPod(target, dialler);
}

async function connectToNode(
  { agent }: NodeTarget,
  { nodeClient, signal }: DialDependencies,
): Promise<TargetConnection> {
  const connection = await connectToAgent(agent, nodeClient, signal).catch((error: unknown) => {
    throw unreachableServiceError(errorText(error));
  });
  // The user controls the request, and an unverified server could be any server. Like
  // kube-apiserver, accept an unverified server only at an address where a kubelet can run.
  if (!connection.authorized && specialIpError(agent.host) !== undefined) {
    connection.destroy();
    throw badRequest("address not allowed");
  }
  return { connection, failure: Promise.resolve(undefined) };
}

/** Identifies the pod by its uid, so that a new pod with the same name is not reached by mistake. */
async function connectToPod(
  { pod, port, isSecure }: PodTarget,
  { registry, nodeClient, signal }: DialDependencies,
): Promise<TargetConnection> {
  const { namespace = "", name = "", uid = "" } = pod.metadata;
  const agent = await findAgentAddress(registry, pod.spec?.nodeName ?? "");
  const path = `/portForward/${[namespace, name, uid].map(encodeURIComponent).join("/")}`;
  const { answer, connection: carrier } = await requestAgent(
    { ...agent, path, method: "POST", headers: PORT_FORWARD_HEADERS, signal },
    nodeClient,
  ).catch((error: unknown) => {
    throw unreachableServiceError(errorText(error));
  });
  if (!carrier) throw unreachableServiceError((await readBody(answer)).toString("utf8"));
  const ports = new SpdyConnection(carrier, { role: "client" });
  const { data, failure } = openForwardedPort(ports, { port, id: 0 });
  data.once("close", () => ports.close());
  // Like kube-apiserver, do not verify the certificate: a pod has no name to check it against.
  const connection = isSecure ? connectTls({ socket: data, rejectUnauthorized: false }) : data;
  connection.on("error", () => {}); // The error is reported by `failure` or by the request on the connection.
  return { connection, failure: failure.then((text) => text && causeOf(text)) };
}
