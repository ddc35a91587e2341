/**
 * Client for a container's streams at the address that its runtime returns. Uses SPDY like the
 * kubelet's clients (client-go, tools/remotecommand), because WebSockets cannot signal the end of a
 * command's input.
 */
import { request } from "node:http";
import { request as requestTls } from "node:https";
import type { Duplex, Writable } from "node:stream";
import { text as readText } from "node:stream/consumers";
import type { Status } from "@sagong/api/gen/meta-v1";
import { type Clock, errorText } from "@sagong/base";
import {
  waitForResponse,
  causeOf,
  COMMAND_HEADERS,
  openForwardedPort,
  PORT_FORWARD_HEADERS,
  requestCommandStreams,
  SpdyConnection,
} from "@sagong/client/streaming";
import type { RemoteProcess, TerminalSize } from "../model/container-streams.ts";
import { RuntimeError } from "../runtime.ts";

/** Opens a connection to the runtime's stream server. */
export type StreamDialler = (place: { readonly host: string; readonly port: number }) => Duplex;

export interface StreamedCommand {
  readonly url: string;
  readonly stdin: boolean;
  readonly tty: boolean;
  /** Default: a normal TCP connection. */
  readonly dial?: StreamDialler | undefined;
}

/** Maximum length of an error response in the message. */
const REFUSAL_CHARACTERS = 1_000;

/**
 * Opens the streams of a command or of a container's main process. If the process could not be
 * started, the runtime reports that as an exit, and `exited` rejects with `RuntimeError`.
 */
export async function openCommand(command: StreamedCommand, clock: Clock): Promise<RemoteProcess> {
  const { url, stdin, tty, dial } = command;
  const carrier = await upgrade(url, { headers: COMMAND_HEADERS, dial });
  const connection = new SpdyConnection(carrier, { role: "client" });
  const streams = requestCommandStreams(connection, { stdin, stdout: true, stderr: !tty, tty });
  const [result, output] = [streams.get("error"), streams.get("stdout")];
  if (!result || !output) throw new Error("there is no stream for the output"); // Both were requested.
  const [input, sizes] = [streams.get("stdin"), streams.get("resize")];
  // The first message may also be the last one.
  const exited = readText(result).then(exitCodeOf);
  exited.catch(() => {}); // The caller that awaits `exited` gets the error.
  carrier.once("close", () => input?.destroy());
  return {
    stdin: input,
    stdout: output,
    stderr: streams.get("stderr"),
    resize: (size) => sizes && sendTerminalSize(sizes, size),
    exited,
    close: () =>
      void connection.waitForReplies(clock).then(() => {
        connection.close();
        carrier.destroy();
      }),
  };
}

/** Connects to a port of a pod. The stream fails with a `RuntimeError` if nothing answers on the port. */
export async function openPort(
  url: string,
  { port, dial }: { readonly port: number; readonly dial?: StreamDialler | undefined },
): Promise<Duplex> {
  const carrier = await upgrade(url, { headers: PORT_FORWARD_HEADERS, dial });
  const connection = new SpdyConnection(carrier, { role: "client" });
  const errorOf = (text: string): Error => new RuntimeError("ConnectError", causeOf(text));
  const { data, failure } = openForwardedPort(connection, { port, id: 0, errorOf });
  data.once("close", () => connection.close());
  void failure.then((text) => {
    if (text !== undefined) data.destroy(errorOf(text));
  });
  return data;
}

interface Upgrade {
  readonly headers: Readonly<Record<string, string>>;
  readonly dial: StreamDialler | undefined;
}

/** Rejects with `RuntimeError`. */
async function upgrade(text: string, { headers, dial }: Upgrade): Promise<Duplex> {
  const url = new URL(text);
  const place = { host: url.hostname.replaceAll(/[[\]]/g, ""), port: Number(url.port) };
  const options = { method: "POST", headers };
  const own = dial ? { createConnection: () => dial(place) } : { agent: false };
  const asked =
    url.protocol === "https:"
      ? requestTls(url, { ...options, agent: false })
      : request(url, { ...options, ...own });
  asked.end();
  const streamError = (why: string, cause?: unknown): RuntimeError =>
    new RuntimeError(
      "StreamError",
      `Cannot connect to the container runtime's streams at ${url.origin}: ${why}`,
      { cause },
    );
  const { answer, connection } = await waitForResponse(asked, new AbortController().signal).catch(
    (error: unknown) => Promise.reject(streamError(errorText(error), error)),
  );
  if (connection) return connection;
  const body = (await readText(answer)).slice(0, REFUSAL_CHARACTERS).trim();
  throw streamError(`HTTP ${answer.statusCode}: ${body}`);
}

function sendTerminalSize(to: Writable, { columns, rows }: TerminalSize): void {
  to.write(JSON.stringify({ Width: columns, Height: rows }));
}

/**
 * Returns the exit code from a status message. Throws `RuntimeError` if the message has no exit
 * code (k8s.io/kubelet, pkg/cri/streaming/remotecommand).
 */
function exitCodeOf(text: string): number {
  if (text === "")
    throw new RuntimeError("StreamError", "The container runtime closed the connection");
  const { status, reason, message = text, details } = JSON.parse(text) as Status;
  if (status === "Success") return 0;
  const cause = details?.causes?.find((one) => one.reason === "ExitCode");
  if (reason === "NonZeroExitCode" && cause) return Number(cause.message);
  throw new RuntimeError("ExecError", message.replace(EXECUTING, ""));
}

/** Prefix that is removed, because the caller adds it again. */
const EXECUTING = /^Internal error occurred: error executing command in container: /;
