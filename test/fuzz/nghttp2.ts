/** Gives the bytes of a client to nghttp2, the library of `node:http2`, without a socket. */
import { createServer, type ServerHttp2Session, type ServerHttp2Stream } from "node:http2";
import { Duplex } from "node:stream";
import { setImmediate } from "node:timers/promises";

export interface SeenRequest {
  /** Names and values, alternating. */
  readonly fields: readonly string[];
  body: string;
}

export interface ServerObservation {
  readonly requests: ReadonlyMap<number, SeenRequest>;
  /** The error code of the GOAWAY frame, if nghttp2 has sent one. */
  readonly errorCode: number | undefined;
}

export const FRAME = {
  data: 0,
  headers: 1,
  priority: 2,
  reset: 3,
  settings: 4,
  ping: 6,
  goaway: 7,
  window: 8,
  continuation: 9,
} as const;
export const FLAG = { endStream: 1, endHeaders: 4, padded: 8, priority: 0x20 } as const;
const HEAD_BYTES = 9;
/** Turns of the event loop in which a session reads its input and answers. */
const TURNS = 4;

const server = createServer({ maxHeaderListPairs: 100_000 });

export function frame(
  [type, flags, streamId]: readonly [number, number, number],
  payload: Uint8Array,
): Buffer {
  const head = Buffer.of(0, 0, 0, type, flags, 0, 0, 0, 0);
  head.writeUIntBE(payload.length, 0, 3);
  head.writeUInt32BE(streamId, 5);
  return Buffer.concat([head, payload]);
}

export async function readWithNghttp2(bytes: Buffer): Promise<ServerObservation> {
  const requests = new Map<number, SeenRequest>();
  const streams: ServerHttp2Stream[] = [];
  const output: Buffer[] = [];
  const socket = new Duplex({
    read: () => {},
    write: (chunk: Buffer, _encoding, done) => {
      output.push(Buffer.from(chunk));
      done();
    },
  });
  const onStream = (
    stream: ServerHttp2Stream,
    _all: unknown,
    _flags: number,
    fields: readonly string[] = [],
  ): void => {
    const request = { fields, body: "" };
    requests.set(stream.id ?? 0, request);
    streams.push(stream);
    stream.on("data", (part: Buffer) => (request.body += part.toString("latin1")));
    stream.on("error", () => {}); // Broken streams are expected.
  };
  let session: ServerHttp2Session | undefined;
  server.once("session", (one) => (session = one.on("stream", onStream)));
  server.emit("connection", socket);
  socket.push(bytes);
  for (let turn = 0; turn < TURNS; turn++) await setImmediate();
  const errorCode = goawayCode(Buffer.concat(output));
  // Node frees a stream's unfinished trailers one turn after its end. Node 20 and 24 abort if they
  // collect the session before that, so the streams end first.
  for (const stream of streams) stream.destroy();
  await setImmediate();
  session?.destroy();
  socket.destroy();
  return { requests, errorCode };
}

function goawayCode(output: Buffer): number | undefined {
  for (let at = 0; at + HEAD_BYTES <= output.length; at += HEAD_BYTES + output.readUIntBE(at, 3)) {
    if (output[at + 3] === FRAME.goaway) return output.readUInt32BE(at + HEAD_BYTES + 4);
  }
  return undefined;
}
