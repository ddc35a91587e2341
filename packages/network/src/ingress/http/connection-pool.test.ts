import { once } from "node:events";
import { type AddressInfo, createServer, type Server } from "node:net";
import { PassThrough, Readable } from "node:stream";
import { VirtualClock } from "@sagong/base";
import { afterEach, expect, it } from "vitest";
import { type SocketEndpoint, socketEndpoint } from "../routes/service-endpoints.ts";
import { Cancellation } from "./cancellation.ts";
import { ConnectionPool } from "./connection-pool.ts";
import type { UpstreamResponse, UpstreamRequest } from "./endpoint-response.ts";

const clock = new VirtualClock();
const connections = new ConnectionPool({ clock });
let server: Server | undefined;
afterEach(() => {
  connections.close();
  server?.close();
});

function sendThroughPool(
  endpoint: SocketEndpoint,
  request: UpstreamRequest,
  isRepeated = false,
): Promise<UpstreamResponse> {
  return new Promise((resolve, reject) => {
    connections.ask(endpoint, request, {
      isRepeated,
      onAnswer: resolve,
      onFailure: (_endpoint, error) => reject(error),
    });
  });
}

/**
 * Starts a server that sends these pieces for each request and counts its connections. Returns a
 * client for it.
 */
async function startScriptedServer(
  pieces: readonly string[],
  { ends = false, method = "GET", isRepeated = false } = {},
) {
  let opened = 0;
  server = createServer({ noDelay: true }, (socket) => {
    opened++;
    socket.on("error", () => {});
    socket.on("data", async () => {
      for (const piece of pieces) {
        socket.write(piece, "latin1");
        await new Promise(setImmediate);
      }
      if (ends) socket.end();
    });
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const request = {
    method,
    path: "/",
    lines: "host: x\r\n",
    length: undefined,
    body: undefined,
    trailers: () => "",
  };
  const ask = async () => {
    const cancellation = new Cancellation();
    const endpoint = socketEndpoint("127.0.0.1", port);
    const answer = await sendThroughPool(endpoint, { ...request, cancellation }, isRepeated);
    const { status, lines, body } = answer;
    const parts = Buffer.isBuffer(body) ? [body] : await (body as Readable).toArray();
    const text = Buffer.concat(parts as Buffer[]).toString("latin1");
    return { status, lines, text, trailers: answer.trailers() };
  };
  return { ask, opened: () => opened };
}

const CHUNKED = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";

it.each([
  ["a length", "HTTP/1.1 200 OK\r\nX-A:  b \r\nContent-Length: 5\r\n\r\nhello", 200, "hello"],
  ["chunks", `${CHUNKED}2;x=y\r\nhe\r\n3\r\nllo\r\n0\r\nX-Last: 1\r\n\r\n`, 200, "hello"],
  [
    "an interim response before it",
    "HTTP/1.1 103 Hints\r\nLink: x\r\n\r\nHTTP/1.1 204 \r\n\r\n",
    204,
    "",
  ],
])(
  "a response with %s is parsed whole or byte by byte, on one connection",
  async (_, text, status, body) => {
    for (const pieces of [[text], text.split("")]) {
      const { ask, opened } = await startScriptedServer(pieces);
      for (let i = 0; i < 3; i++) expect(await ask()).toMatchObject({ status, text: body });
      expect(opened()).toBe(1);
      server?.close();
    }
  },
);

it("trailers and header fields arrive unchanged", async () => {
  const head = "HTTP/1.1 200 OK\r\nX-A:  b\r\nTransfer-Encoding: chunked\r\n\r\n";
  const { ask } = await startScriptedServer([`${head}0\r\nX-Last: 1\r\nX-Last: 2\r\n\r\n`]);
  expect(await ask()).toMatchObject({
    lines: "X-A:  b\r\n",
    trailers: "X-Last: 1\r\nX-Last: 2\r\n",
  });
});

it("a response without a length ends when its connection closes", async () => {
  const { ask, opened } = await startScriptedServer(["HTTP/1.1 200 OK\r\n\r\nhel", "lo"], {
    ends: true,
  });
  expect([(await ask()).text, (await ask()).text, opened()]).toEqual(["hello", "hello", 2]);
});

it("a request is retried on a new connection", async () => {
  const answer = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
  const { ask, opened } = await startScriptedServer([answer], { isRepeated: true });
  expect([(await ask()).text, (await ask()).text, opened()]).toEqual(["ok", "ok", 2]);
});

it("extra bytes after a response are not used as the next response", async () => {
  const answer = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
  const { ask, opened } = await startScriptedServer([
    `${answer}HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nbad`,
  ]);
  expect([(await ask()).text, (await ask()).text, opened()]).toEqual(["ok", "ok", 2]);
});

it.each([
  [
    "both a length and chunks",
    "HTTP/1.1 200 OK\r\nContent-Length: 3\r\nTransfer-Encoding: chunked\r\n\r\n",
  ],
  ["two lengths", "HTTP/1.1 200 OK\r\nContent-Length: 3\r\nContent-Length: 4\r\n\r\n"],
  [
    "an unsupported transfer encoding",
    "HTTP/1.1 200 OK\r\nTransfer-Encoding: gzip, chunked\r\n\r\n",
  ],
  ["a folded line", "HTTP/1.1 200 OK\r\nA: b\r\n c: d\r\n\r\n"],
  ["a space before a colon", "HTTP/1.1 200 OK\r\nContent-Length : 0\r\n\r\n"],
  ["an unrequested protocol upgrade", "HTTP/1.1 101 Switching\r\n\r\n"],
  ["an oversized header", `HTTP/1.1 200 OK\r\nA: ${"b".repeat(70_000)}`],
  ["a chunk longer than its size", `${CHUNKED}2\r\nhello\r\n0\r\n\r\n`],
  ["a chunk without a size", `${CHUNKED}-1\r\n\r\n0\r\n\r\n`],
  ["a truncated body", "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhello"],
])("a response with %s is an error", async (_name, text) => {
  const { ask } = await startScriptedServer([text], { ends: true });
  await expect(ask()).rejects.toThrow(/answer|response|closed|protocol/);
});

it("a response to HEAD has no body, regardless of Content-Length", async () => {
  const head = "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n";
  const { ask, opened } = await startScriptedServer([head], { method: "HEAD" });
  expect([(await ask()).text, (await ask()).text, opened()]).toEqual(["", "", 1]);
});

/** Starts a server that keeps all requests as text, and answers each with `pieces`. */
async function startRecordingServer(pieces: (received: string) => string) {
  const received: string[] = [];
  server = createServer((socket) => {
    const at = received.push("") - 1;
    socket.on("error", () => {});
    socket.on("data", (bytes: Buffer) => {
      received[at] += bytes.toString("latin1");
      const answer = pieces(received[at] ?? "");
      if (answer !== "") socket.write(answer);
    });
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const ask = (request: Partial<UpstreamRequest>) =>
    sendThroughPool(socketEndpoint("127.0.0.1", port), {
      method: "POST",
      path: "/",
      lines: "host: x\r\n",
      length: undefined,
      body: undefined,
      trailers: () => "",
      cancellation: new Cancellation(),
      ...request,
    });
  return { ask, received };
}

const OK = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";

it("a request that cannot be retried gets a new connection, which is then pooled", async () => {
  const { ask, received } = await startRecordingServer((text) =>
    text.endsWith("0\r\nA: b\r\n\r\n") || text.endsWith("abc") || /GET .*\r\n\r\n$/s.test(text)
      ? OK
      : "",
  );
  const body = Readable.from([Buffer.from("hello")]);
  await ask({ body, trailers: () => "A: b\r\n" });
  await ask({ method: "GET" });
  await ask({ body: Buffer.from("abc"), length: 3 });
  expect(received).toHaveLength(2);
  expect(received[0]).toBe(
    "POST / HTTP/1.1\r\nhost: x\r\ntransfer-encoding: chunked\r\n\r\n5\r\nhello\r\n0\r\nA: b\r\n\r\n" +
      "GET / HTTP/1.1\r\nhost: x\r\n\r\n",
  );
  expect(received[1]).toBe("POST / HTTP/1.1\r\nhost: x\r\ncontent-length: 3\r\n\r\nabc");
});

it("a connection is not reused if the server responds before the request ends", async () => {
  const { ask, received } = await startRecordingServer((text) =>
    text.includes("\r\n\r\n") ? OK : "",
  );
  await ask({ body: new PassThrough(), length: 9 });
  await ask({ method: "GET" });
  expect(received).toHaveLength(2);
});

it("a request is not sent on an idle connection that has been closed", async () => {
  const { ask, opened } = await startScriptedServer([
    "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n",
  ]);
  await ask();
  clock.advance(5_000);
  expect(await ask()).toMatchObject({ status: 200 });
  expect(opened()).toBe(2);
});
