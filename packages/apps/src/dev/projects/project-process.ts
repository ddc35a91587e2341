/**
 * The process of a running project. It publishes the project's ports and watches its files. Other
 * commands send it requests over a localhost port. The port and a token are stored in a file that
 * only its owner can read. The file is ignored if its process no longer exists.
 */
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFileSync, rmSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { type Clock, delay, errorText, hasCode, isRecord } from "@sagong/base";
import {
  identifyProcess,
  isSameProcess,
  type ProcessIdentity,
  signalProcess,
} from "@sagong/base/real";
import { EXIT_FAILURE } from "@sagong/base/terminal";
import { splitLines } from "@sagong/client/objects";
import { CommandError, errorLine, ExitCodeError } from "@sagong/client/session";
import { createFile, projectFile } from "../../project/project-records.ts";

export interface ProjectProcess extends ProcessIdentity {
  readonly port: number;
  readonly token: string;
  readonly isBackground: boolean;
}

export interface ProjectLocation {
  readonly dataDir: string;
  readonly namespace: string;
}

/** The command that has sent a request. */
export interface Caller {
  readonly print: (text: string) => void;
  /** Aborted if the command has ended. */
  readonly signal: AbortSignal;
}

export type RequestHandler = (request: unknown, caller: Caller) => Promise<unknown>;

/** One line of a response. Any number of text lines may precede the answer or the error. */
type Reply = { readonly text: string } | { readonly error: string } | { readonly answer: unknown };

const LOCALHOST = "127.0.0.1";
/** A request contains the environment of its command. */
const REQUEST_BYTES_MAX = 4 * 1024 * 1024;
const POLL_MS = 25;
/**
 * Timeout for a graceful shutdown. A foreground process also has to remove its app and its cluster.
 */
const END_LIMIT_MS = { background: 10_000, foreground: 200_000 };

export function findProjectProcess(place: ProjectLocation): ProjectProcess | undefined {
  let found: ProjectProcess;
  try {
    found = JSON.parse(readFileSync(processFilePath(place), "utf8")) as ProjectProcess; // Sagong has written this JSON.
  } catch (error) {
    // A power failure may leave an empty file.
    if (error instanceof SyntaxError || hasCode(error, "ENOENT")) return undefined;
    throw error;
  }
  return isSameProcess(found) ? found : undefined;
}

/**
 * Registers this process as the project's process. Resolves with a function that ends the
 * registration. Rejects if the project already has a process.
 */
export async function serveProject(
  place: ProjectLocation,
  { isBackground, handle }: { readonly isBackground: boolean; readonly handle: RequestHandler },
): Promise<() => void> {
  const token = randomUUID();
  const sockets = new Set<Socket>();
  const server = createServer({ noDelay: true }, (socket) => {
    sockets.add(socket);
    socket.once("close", () => sockets.delete(socket));
    handleConnection(socket, token, handle);
  });
  await once(server.listen({ host: LOCALHOST, port: 0 }), "listening");
  const { port } = server.address() as AddressInfo; // A TCP server has a port.
  const own = { ...identifyProcess(process.pid), port, token, isBackground };
  if (!findProjectProcess(place)) rmSync(processFilePath(place), { force: true });
  if (!createFile(processFilePath(place), JSON.stringify(own))) {
    server.close();
    throw new CommandError("another command is starting this project");
  }
  return () => {
    rmSync(processFilePath(place), { force: true });
    server.close();
    for (const socket of sockets) socket.destroySoon();
  };
}

/** Resolves with the answer. Rejects with `ExitCodeError` if the process reports an error. */
export async function requestFromProjectProcess(
  { pid, port, token }: ProjectProcess,
  request: unknown,
  { print, signal }: Caller,
): Promise<unknown> {
  const socket = connect({ host: LOCALHOST, port, signal });
  try {
    socket.write(`${JSON.stringify({ token, request })}\n`);
    for await (const line of splitLines(socket)) {
      const reply = JSON.parse(line) as Reply; // Written by `handleConnection()`.
      if ("error" in reply) throw new ExitCodeError(EXIT_FAILURE, reply.error);
      if ("answer" in reply) return reply.answer;
      print(reply.text);
    }
  } catch (error) {
    if (error instanceof ExitCodeError || signal.aborted) throw error;
    throw new CommandError(`cannot reach process ${pid} of this project: ${errorText(error)}`);
  } finally {
    socket.destroy();
  }
  throw new CommandError(`process ${pid} of this project has ended before it answered`);
}

/** Resolves when the project has no process. Kills a process that does not end in time. */
export async function endProjectProcess(
  place: ProjectLocation,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<void> {
  const found = findProjectProcess(place);
  if (!found) return;
  const limitMs = END_LIMIT_MS[found.isBackground ? "background" : "foreground"];
  const killAtMs = clock.monotonicMs() + limitMs;
  signalProcess(found.pid, "SIGTERM");
  while (isSameProcess(found)) {
    if (clock.monotonicMs() > killAtMs) signalProcess(found.pid, "SIGKILL");
    await delay(clock, POLL_MS, signal);
  }
}

function processFilePath({ dataDir, namespace }: ProjectLocation): string {
  return projectFile(dataDir, namespace, "process");
}

function handleConnection(socket: Socket, token: string, handle: RequestHandler): void {
  const gone = new AbortController();
  const send = (reply: Reply): void => {
    if (socket.writable) socket.write(`${JSON.stringify(reply)}\n`);
  };
  const respond = async (line: string): Promise<void> => {
    try {
      const message: unknown = JSON.parse(line);
      if (!isRecord(message) || message["token"] !== token) throw new CommandError("wrong token");
      const caller = { print: (text: string) => send({ text }), signal: gone.signal };
      send({ answer: await handle(message["request"], caller) });
    } catch (error) {
      send({ error: errorLine(error) });
    }
    socket.end();
  };
  let text = "";
  const onData = (part: string): void => {
    text += part;
    if (socket.bytesRead > REQUEST_BYTES_MAX) return void socket.destroy();
    if (!part.includes("\n")) return;
    socket.off("data", onData);
    void respond(text);
  };
  socket.setEncoding("utf8").on("data", onData);
  socket.on("error", () => gone.abort()).once("close", () => gone.abort());
}
