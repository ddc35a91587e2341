/**
 * One connection to a pod's port, carried inside a port-forward connection (kubelet,
 * pkg/cri/streaming/portforward). It consists of a data stream and an error stream, on which the
 * pod's side reports failures.
 */
import type { Duplex } from "node:stream";
import { setTimeout as delay } from "node:timers/promises";
import type { SpdyConnection } from "./spdy/spdy-connection.ts";

export interface ForwardedPort {
  readonly data: Duplex;
  /** Resolves when the connection has ended, with the error of the pod's side, if any. */
  readonly failure: Promise<string | undefined>;
}

/** Headers that request a port-forward connection. */
export const PORT_FORWARD_HEADERS: Readonly<Record<string, string>> = {
  connection: "Upgrade",
  upgrade: "SPDY/3.1",
  "x-stream-protocol-version": "portforward.k8s.io",
};

/** Maximum wait for an error message after a connection has ended without data. */
const LATE_ERROR_MS = 2_000;

export interface ForwardedPortOptions {
  readonly port: number;
  /** Distinguishes the connections of one client. */
  readonly id: number;
  /** Creates the error with which `data` fails. */
  readonly errorOf?: (failure: string) => Error;
}

export function openForwardedPort(
  connection: SpdyConnection,
  { port, id, errorOf = (failure) => new Error(failure) }: ForwardedPortOptions,
): ForwardedPort {
  const open = (streamtype: string) =>
    connection.open(
      new Map(Object.entries({ streamtype, port: String(port), requestid: String(id) })),
    );
  const errors = open("error");
  errors.end();
  const data = open("data");
  let text = "";
  errors.setEncoding("utf8").on("data", (part: string) => {
    text += part;
  });
  // The pod's side reports an error before it ends the data.
  data.failureAtEnd = () => {
    errors.read(); // The last part may still be in the stream's buffer.
    return text === "" ? undefined : errorOf(text);
  };
  const failure = new Promise<string | undefined>((resolve) => {
    errors.once("close", () => resolve(text === "" ? undefined : text));
  });
  // containerd ends the data of a refused connection before it reports the error.
  data.beforeEmptyEnd = () =>
    Promise.race([failure, delay(LATE_ERROR_MS, undefined, { ref: false })]);
  return { data, failure };
}

/** Extracts the system's error message by removing the kubelet's prefix. */
export function causeOf(failure: string): string {
  return failure.replace(/^error forwarding port \d+ to pod .*?, uid .*?: /, "");
}
