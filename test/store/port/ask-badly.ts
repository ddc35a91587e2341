/**
 * Sends bad requests to every method of a port, and returns the answers that no client could
 * understand.
 */
import * as fc from "fast-check";
import { StatusCode } from "@sagong/rpc";
import { grpcFrame, RawGrpcConnection, type RawStatus } from "../../support/raw-grpc.ts";
import { badMessages } from "./bad-messages.ts";
import type { DescribedMethod, DescribedPort } from "./described-methods.ts";

/** A deadline that ends watches, and lock requests that wait for another holder. */
const DEADLINE_MS = 1_000;
const TOLD_BYTES = 64;
/** Texts of etcd's own errors that have no gRPC code. */
const TEXTS_OF_UNKNOWN = /^(?:etcdserver|auth|election|mutex): |"leader" field must be provided/;
/** Texts of JavaScript errors that were not handled. */
const SLIPS = /\n\s+at |undefined|not a function|not iterable|BigInt|call stack/;

export interface BadRequests {
  readonly endpoint: string;
  readonly port: DescribedPort;
  readonly seed: number;
  /** Number of requests per method. */
  readonly count: number;
}

/** Returns a line for each request without a valid answer. */
export async function sendBadRequests(requests: BadRequests): Promise<readonly string[]> {
  const { endpoint, port, seed, count } = requests;
  const connection = new RawGrpcConnection(endpoint);
  const ask = async ({ path, request }: DescribedMethod): Promise<readonly string[]> => {
    const messages = await fc.sample(badMessages(request, port.messages), { seed, numRuns: count });
    const faults = messages.map(async (message) => {
      const call = { path, body: grpcFrame(message), deadlineMs: DEADLINE_MS };
      const fault = await connection
        .call(call)
        .then(describeInvalidStatus, (error: Error) => error.message);
      const start = Buffer.from(message.subarray(0, TOLD_BYTES)).toString("hex");
      return fault === undefined ? [] : [`${path} ${start} (${message.length} bytes): ${fault}`];
    });
    return (await Promise.all(faults)).flat();
  };
  const faults = await Promise.all(port.methods.map(ask));
  connection.close();
  return faults.flat();
}

function describeInvalidStatus({ code, message }: RawStatus): string | undefined {
  if (code === StatusCode.ok) return undefined;
  const isNamed = code !== StatusCode.unknown || TEXTS_OF_UNKNOWN.test(message);
  return isNamed && message !== "" && !SLIPS.test(message) ? undefined : `${code} ${message}`;
}

/** Sends the same methods over HTTP: invalid JSON, and fields with values of a wrong type. */
export async function sendBadJsonRequests({
  endpoint,
  port,
}: Pick<BadRequests, "endpoint" | "port">): Promise<readonly string[]> {
  const ask = async ({ httpPath, request }: DescribedMethod): Promise<readonly string[]> => {
    if (httpPath === undefined) return [];
    const bodies = ["{", "[]", "null", '{"a":}', "\u0000", '{"a":"'.padEnd(100, "\\")];
    for (const { name } of request.field) bodies.push(`{"${name}":${'[{"a":'.repeat(2)}1}]}]}`);
    const faults = bodies.map(async (body) => {
      const response = await fetch(`http://${endpoint}${httpPath}`, { method: "POST", body });
      const text = await response.text();
      const isRefusal = response.status === 400 && /"code":3,"message":"[^"]/.test(text);
      return isRefusal && !SLIPS.test(text)
        ? []
        : [`${httpPath} ${body}: ${response.status} ${text}`];
    });
    return (await Promise.all(faults)).flat();
  };
  return (await Promise.all(port.methods.map(ask))).flat();
}
