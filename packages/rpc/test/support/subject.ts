/**
 * The endpoint under test, as its peer sees it. Tests send bytes, read frames and events, and put
 * streams into any state. Rules for both client and server are written once against this interface.
 */
import { concatBytes } from "@sagong/base";
import { ErrorCode } from "../../src/http2/frames/error-code.ts";
import type { Frame } from "../../src/http2/frames/frame.ts";
import { RawClient } from "../../src/http2/testing/raw-client.ts";
import { OK } from "../../src/http2/testing/raw-peer.ts";
import {
  END_HEADERS,
  END_STREAM,
  headers,
  REQUEST_BLOCK,
  RESPONSE_BLOCK,
  rstStream,
} from "./frame-bytes.ts";
import { RawServer } from "./raw-server.ts";

export type Role = "server" | "client";

/** The state of a stream, from the point of view of our endpoint. */
export type StreamState =
  | "open"
  | "half-closed (remote)"
  | "half-closed (local)"
  | "closed by END_STREAM"
  | "closed by its RST_STREAM"
  | "closed by our RST_STREAM";

export interface TestSession {
  readonly role: Role;
  /** The frames that the endpoint has sent since the last `forget`. */
  readonly frames: readonly Frame[];
  readonly eventKinds: readonly string[];
  readonly isClosed: boolean;
  /** A field block with which the peer can open a stream or begin a response. */
  readonly block: readonly number[];
  /** The state in which the peer may send content and trailers without further effects. */
  readonly receiving: StreamState;
  /** Sends the peer's frames to the endpoint. */
  send(...frames: readonly Uint8Array[]): TestSession;
  /** Opens the next stream and brings it into `state`. Earlier frames and events are forgotten. */
  stream(state: StreamState): number;
  forget(): TestSession;
}

export interface TestedEndpoint {
  /** Returns the role, for test titles. */
  readonly toString: () => string;
  readonly role: Role;
  /** Returns a connection on which both prefaces are exchanged and acknowledged. */
  connect(): TestSession;
  /** The stream states that are possible in this role. */
  readonly states: readonly StreamState[];
}

const CODE_NAMES: ReadonlyMap<number, string> = new Map(
  Object.entries(ErrorCode).map(([name, code]) => [
    code,
    name.replaceAll(/[A-Z]/g, (letter) => `_${letter}`).toUpperCase(),
  ]),
);

/** The endpoint's reaction: "none", "stream 1: CODE" or "connection: CODE". */
export function reactionOf(talk: TestSession): string {
  const goaway = talk.frames.findLast(({ kind }) => kind === "goaway");
  if (goaway?.kind === "goaway") {
    if (!talk.isClosed || talk.eventKinds.at(-1) !== "closed") return "GOAWAY, but not closed";
    return `connection: ${CODE_NAMES.get(goaway.errorCode)}`;
  }
  const resets = talk.frames.flatMap((frame) => (frame.kind === "rst-stream" ? [frame] : []));
  const [reset] = resets;
  if (resets.length > 1) return `${resets.length} RST_STREAM`;
  if (reset !== undefined) return `stream ${reset.streamId}: ${CODE_NAMES.get(reset.errorCode)}`;
  return talk.isClosed ? "closed, without GOAWAY" : "none";
}

class ServerSession implements TestSession {
  readonly role = "server";
  readonly block: readonly number[] = REQUEST_BLOCK;
  readonly receiving: StreamState = "open";
  readonly client: RawClient;
  #nextStreamId = 1;

  constructor(client: RawClient) {
    this.client = client;
  }

  get frames(): readonly Frame[] {
    return this.client.frames;
  }

  get eventKinds(): readonly string[] {
    return this.client.eventKinds;
  }

  get isClosed(): boolean {
    return this.client.connection.isClosed;
  }

  send(...frames: readonly Uint8Array[]): this {
    this.client.sendRaw(concatBytes(frames));
    return this;
  }

  stream(state: StreamState): number {
    const id = this.#nextStreamId;
    this.#nextStreamId += 2;
    const isOpen = state === "open" || state.startsWith("closed by our");
    this.send(headers(id, REQUEST_BLOCK, END_HEADERS | (isOpen ? 0 : END_STREAM)));
    if (state === "closed by END_STREAM")
      this.client.connection.sendResponseHead(id, OK, { endStream: true });
    if (state === "closed by its RST_STREAM") this.send(rstStream(id));
    if (state === "closed by our RST_STREAM") this.client.connection.reset(id, ErrorCode.cancel);
    this.client.read();
    this.forget();
    return id;
  }

  forget(): this {
    this.client.clearReceived();
    return this;
  }
}

class ClientSession implements TestSession {
  readonly role = "client";
  readonly block: readonly number[] = RESPONSE_BLOCK;
  // An answer that ends before its request makes a client reset the stream.
  readonly receiving: StreamState = "half-closed (local)";
  readonly server: RawServer;

  constructor(server: RawServer) {
    this.server = server;
  }

  get frames(): readonly Frame[] {
    return this.server.frames;
  }

  get eventKinds(): readonly string[] {
    return this.server.eventKinds;
  }

  get isClosed(): boolean {
    return this.server.connection.isClosed;
  }

  send(...frames: readonly Uint8Array[]): this {
    this.server.send(...frames);
    return this;
  }

  /** Opens a stream whose response headers have arrived. */
  stream(state: StreamState): number {
    const isOpen = state === "open" || state.startsWith("closed by our");
    const id = this.server.request({ endStream: !isOpen });
    const isWhole = state === "closed by END_STREAM";
    this.send(headers(id, RESPONSE_BLOCK, END_HEADERS | (isWhole ? END_STREAM : 0)));
    if (state === "closed by its RST_STREAM") this.send(rstStream(id));
    if (state === "closed by our RST_STREAM") this.server.connection.reset(id, ErrorCode.cancel);
    this.server.read();
    this.forget();
    return id;
  }

  forget(): this {
    this.server.clearReceived();
    return this;
  }
}

export const SERVER: TestedEndpoint = {
  role: "server",
  toString: () => "server",
  connect: () => new ServerSession(new RawClient().open()),
  // "half-closed (local)" never occurs on a server: a response that ends before its request resets
  // the stream.
  states: [
    "open",
    "half-closed (remote)",
    "closed by END_STREAM",
    "closed by its RST_STREAM",
    "closed by our RST_STREAM",
  ],
};

export const CLIENT: TestedEndpoint = {
  role: "client",
  toString: () => "client",
  connect: () => new ClientSession(new RawServer().open()),
  // "half-closed (remote)" never occurs on a client: a response that ends before its request resets
  // the stream.
  states: [
    "open",
    "half-closed (local)",
    "closed by END_STREAM",
    "closed by its RST_STREAM",
    "closed by our RST_STREAM",
  ],
};

export const SUBJECTS: readonly TestedEndpoint[] = [SERVER, CLIENT];
