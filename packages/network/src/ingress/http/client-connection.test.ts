import { Readable } from "node:stream";
import { text as textOf } from "node:stream/consumers";
import { type Random, randomBelow, seededRandom, VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import { ConnectionTimeouts } from "../http1/connection-timeouts.ts";
import { ClientSocket, parseResponses } from "../testing/client-socket.ts";
import { ClientConnection } from "./client-connection.ts";
import type { ResponseMessage } from "./endpoint-response.ts";
import type { Exchange } from "./exchange.ts";
import { respondWithText } from "./write-response.ts";

async function open(onRequest: (exchange: Exchange) => void = () => {}) {
  const clock = new VirtualClock();
  const client = new ClientSocket();
  const requests: Exchange[] = [];
  const connection = new ClientConnection(client.socket, {
    clock,
    timeouts: new ConnectionTimeouts({ clock }),
    onRequest: (exchange) => {
      requests.push(exchange);
      onRequest(exchange);
    },
    onClose: () => {},
  });
  await settle();
  return { clock, client, requests, connection };
}

const answer = (body: ResponseMessage["body"], rest: Partial<ResponseMessage> = {}) => ({
  status: 200,
  lines: "",
  hasDate: true,
  length: undefined,
  body,
  trailers: () => "",
  ...rest,
});

const bodyOf = async ({ body }: Exchange) =>
  Buffer.isBuffer(body) ? body.toString("latin1") : body ? textOf(body) : "";

/** Lets all streams forward their buffered data. */
const settle = async () => {
  for (let i = 0; i < 5; i++) await new Promise(setImmediate);
};

const HOST = "Host: a\r\n";
const GET = `GET /a HTTP/1.1\r\n${HOST}\r\n`;
const POST = `POST / HTTP/1.1\r\n${HOST}`;

it.each([
  [
    "both a length and chunks",
    `${POST}Content-Length: 3\r\nTransfer-Encoding: chunked\r\n\r\n`,
    400,
  ],
  ["the same length twice", `${POST}Content-Length: 3\r\nContent-Length: 3\r\n\r\nabc`, 400],
  ["a list of lengths", `${POST}Content-Length: 3, 3\r\n\r\nabc`, 400],
  ["a signed length", `${POST}Content-Length: +3\r\n\r\nabc`, 400],
  [
    "chunked encoding twice",
    `${POST}${"Transfer-Encoding: chunked\r\n".repeat(2)}\r\n0\r\n\r\n`,
    400,
  ],
  ["an encoding with odd spaces", `${POST}Transfer-Encoding: \xa0chunked\r\n\r\n0\r\n\r\n`, 501],
  ["chunks in HTTP/1.0", `POST / HTTP/1.0\r\n${HOST}Transfer-Encoding: chunked\r\n\r\n`, 400],
  ["a bare line feed", `GET / HTTP/1.1\nHost: a\n\n`, 400],
  ["a bare line feed in the middle", `GET / HTTP/1.1\r\nA: b\nHost: a\r\n\r\n`, 400],
  ["a bare carriage return", `GET / HTTP/1.1\r\nA: b\rC: d\r\n${HOST}\r\n`, 400],
  ["a space before a colon", `${POST}Content-Length : 3\r\n\r\nabc`, 400],
  ["a folded line", `${POST}A: b\r\n c\r\n\r\n`, 400],
  ["a zero byte", `${POST}A: \0\r\n\r\n`, 400],
  ["two hosts", `GET / HTTP/1.1\r\n${HOST}${HOST}\r\n`, 400],
  ["a space in its path", `GET /a b HTTP/1.1\r\n${HOST}\r\n`, 400],
  ["an unsupported version", `GET / HTTP/2.0\r\n${HOST}\r\n`, 400],
  ["an oversized header", `GET / HTTP/1.1\r\nA: ${"b".repeat(40_000)}`, 431],
])("a request with %s is rejected, and nothing after it is read", async (_name, text, status) => {
  for (const size of [text.length + GET.length, 1_000, ...(text.length < 1_000 ? [1] : [])]) {
    const { client, requests } = await open();
    const all = text + GET;
    for (let at = 0; at < all.length; at += size) client.send(all.slice(at, at + size));
    await settle();
    expect(client.received).toMatch(new RegExp(`^HTTP/1.1 ${status} [^]*connection: close\r\n`));
    expect([requests.length, client.writableEnded]).toEqual([0, true]);
  }
});

it.each([
  ["a non-numeric size", "x\r\n"],
  ["a bare line feed", "1\na\r\n0\r\n\r\n"],
  ["more data than its size", "1\r\nab\r\n0\r\n\r\n"],
  ["an invalid trailer field", "0\r\nA : b\r\n\r\n"],
])("a chunk with %s aborts the request and closes the connection", async (_name, chunk) => {
  const { client, requests } = await open();
  client.send(`${POST}Transfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n`);
  client.send(chunk + GET);
  await settle();
  expect(client.received).toMatch(/^HTTP\/1.1 400 /);
  expect(requests).toHaveLength(1);
  await expect(bodyOf(requests[0] as Exchange)).rejects.toThrow(/message|header field/);
});

it("pipelined requests are answered in order", async () => {
  const { client, requests } = await open();
  client.send(`\r\n${GET}${GET.replace("/a", "/b")}`);
  expect(requests.map(({ target }) => target)).toEqual(["/a"]);
  requests[0]?.respond(answer(Buffer.from("1")));
  await settle();
  expect(requests.map(({ target }) => target)).toEqual(["/a", "/b"]);
  requests[1]?.respond(answer(Readable.from([Buffer.from("2")])));
  await settle();
  expect(parseResponses(client.received, []).map(({ body }) => body)).toEqual(["1", "2"]);
});

it("HEAD, 204 and 304 responses are sent without a body", async () => {
  const { client } = await open((exchange) => {
    const status = Number(exchange.target.slice(1));
    exchange.respond(answer(Buffer.from("hello"), { status, length: 5 }));
  });
  client.send(`HEAD /200 HTTP/1.1\r\n${HOST}\r\n`);
  for (const status of [204, 304, 200]) client.send(`GET /${status} HTTP/1.1\r\n${HOST}\r\n`);
  await settle();
  const found = parseResponses(client.received, ["HEAD"]);
  const lengths = found.map(({ head }) => /content-length: \d+/.exec(head)?.[0]);
  expect(found.map(({ body }) => body)).toEqual(["", "", "", "hello"]);
  expect(lengths).toEqual([
    "content-length: 5",
    undefined,
    "content-length: 5",
    "content-length: 5",
  ]);
});

it("an HTTP/1.0 client gets a close-delimited body instead of chunks", async () => {
  const { client } = await open((exchange) =>
    exchange.respond(answer(Readable.from([Buffer.from("a")]))),
  );
  client.send("GET / HTTP/1.0\r\nHost: a\r\nConnection: keep-alive\r\n\r\n");
  await settle();
  expect(client.received).toMatch(/connection: close\r\n\r\na$/);
  expect(client.writableEnded).toBe(true);
});

it("100 Continue is sent only when the handler reads the body", async () => {
  const head = `${POST}Content-Length: 3\r\nExpect: 100-continue\r\n\r\n`;
  const wanted = await open(async (exchange) =>
    exchange.respond(answer(Buffer.from(await bodyOf(exchange)))),
  );
  wanted.client.send(head);
  await settle();
  expect(wanted.client.received).toBe("HTTP/1.1 100 Continue\r\n\r\n");
  wanted.client.send("abc");
  await settle();
  expect(wanted.client.received).toMatch(/200 OK[^]*keep-alive[^]*abc$/);
  const refused = await open((exchange) => respondWithText(exchange, { status: 404, text: "no" }));
  refused.client.send(head);
  await settle();
  expect(refused.client.received).toMatch(/^HTTP\/1.1 404 [^]*connection: close/);
});

it("trailers are forwarded in both directions", async () => {
  const { client, requests } = await open(async (exchange) => {
    const body = Readable.from([Buffer.from(await bodyOf(exchange))]);
    exchange.respond(answer(body, { trailers: exchange.trailers }));
  });
  client.send(`${POST}Transfer-Encoding: chunked\r\n\r\n1;x=y\r\na\r\n`);
  client.send("0\r\nX-Sum: 1\r\nContent-Length: 9\r\n\r\n");
  await settle();
  expect(requests).toHaveLength(1);
  expect(parseResponses(client.received, [])).toMatchObject([
    { body: "a", trailers: "X-Sum: 1\r\n" },
  ]);
});

it("a response that does not match its Content-Length closes the connection", async () => {
  for (const length of [2, 4]) {
    const { client, requests } = await open();
    client.send(GET);
    const ended: boolean[] = [];
    const [request] = requests;
    if (request) request.onEnd = (isWhole) => void ended.push(isWhole);
    request?.respond(answer(Readable.from([Buffer.from("abc")]), { length }));
    await settle();
    expect([client.destroyed, ended]).toEqual([true, [false]]);
  }
});

it("a slow client gets the whole response, with backpressure", async () => {
  const { client, requests } = await open();
  client.send(GET);
  let taken = 0;
  const part = Buffer.alloc(16 * 1024, "a");
  const parts = function* () {
    for (; taken < 100; taken++) yield part;
  };
  client.stopReading();
  requests[0]?.respond(answer(Readable.from(parts(), { objectMode: false, highWaterMark: 1 })));
  await settle();
  expect(taken).toBeLessThan(10);
  client.resumeReading();
  await expect
    .poll(() => parseResponses(client.received, [])[0]?.body.length)
    .toBe(100 * part.length);
});

it("a disconnect aborts the request, but a half-closed client gets its response", async () => {
  const left = await open();
  left.client.send(`${POST}Content-Length: 9\r\n\r\nabc`);
  const ended: boolean[] = [];
  const [request] = left.requests;
  if (request) request.onEnd = (isWhole) => void ended.push(isWhole);
  left.client.destroy();
  await settle();
  expect(ended).toEqual([false]);

  const { client, requests, clock } = await open();
  client.send(GET);
  client.halfClose();
  await settle();
  clock.advance(5_000);
  requests[0]?.respond(answer(Buffer.from("late")));
  await settle();
  expect(client.received).toMatch(/late$/);
  expect(client.writableEnded).toBe(true);
});

it("clients time out after a partial header, between requests, and after a half-close", async () => {
  const half = await open();
  half.client.send("GET / HTTP/1.1\r\n");
  for (let i = 0; i < 40; i++) {
    half.clock.advance(1_000);
    half.client.send("A: b\r\n"); // Further lines do not prolong the time.
  }
  expect(half.client.received).toMatch(/^HTTP\/1.1 408 /);

  const idle = await open((exchange) => exchange.respond(answer(Buffer.from("a"))));
  idle.client.send(GET);
  await settle();
  idle.clock.advance(74_000);
  expect(idle.client.destroyed).toBe(false);
  idle.clock.advance(3_000);
  expect(idle.client.destroyed).toBe(true);

  const gone = await open();
  gone.client.send(GET);
  gone.client.halfClose();
  await settle();
  gone.clock.advance(12_000);
  expect(gone.client.destroyed).toBe(true);
});

interface SentRequest {
  readonly method: string;
  readonly body: string;
  readonly text: string;
}

function randomRequest(random: Random, target: string): SentRequest {
  const method = ["GET", "HEAD", "POST", "PUT"][randomBelow(random, 4)] ?? "GET";
  const body = "abcdefgh\r\n".repeat(randomBelow(random, 30)).slice(0, randomBelow(random, 300));
  const head = `${method} ${target} HTTP/1.1\r\n${HOST}`;
  if (method === "GET" || method === "HEAD") return { method, body: "", text: `${head}\r\n` };
  if (randomBelow(random, 2) === 0)
    return { method, body, text: `${head}Content-Length: ${body.length}\r\n\r\n${body}` };
  let chunks = "";
  for (let at = 0; at < body.length;) {
    const part = body.slice(at, at + 1 + randomBelow(random, 100));
    chunks += `${part.length.toString(16)}${randomBelow(random, 2) === 0 ? ";a=b" : ""}\r\n${part}\r\n`;
    at += part.length;
  }
  const trailers = randomBelow(random, 2) === 0 ? "X-End: 1\r\n" : "";
  const text = `${head}Transfer-Encoding: chunked\r\n\r\n${chunks}0\r\n${trailers}\r\n`;
  return { method, body, text };
}

it("requests are parsed the same way no matter how their bytes are split (300 seeds)", async () => {
  for (let seed = 1; seed <= 300; seed++) {
    const random = seededRandom(seed);
    const { client } = await open(async (exchange) => {
      const body = Buffer.from(`${exchange.method} ${exchange.target} ${await bodyOf(exchange)}`);
      const isWhole = randomBelow(random, 2) === 0;
      const length = randomBelow(random, 2) === 0 ? body.length : undefined;
      exchange.respond(answer(isWhole ? body : Readable.from([body]), { length }));
    });
    const sent = Array.from({ length: 1 + randomBelow(random, 4) }, (_, i) =>
      randomRequest(random, `/${i}`),
    );
    const all = sent.map(({ text }) => text).join("");
    for (let at = 0; at < all.length;) {
      const next = at + 1 + randomBelow(random, randomBelow(random, 3) === 0 ? 5 : 400);
      client.send(all.slice(at, next));
      at = next;
      if (randomBelow(random, 4) === 0) await new Promise(setImmediate);
    }
    const expected = sent.map(({ method, body }, i) =>
      method === "HEAD" ? "" : `${method} /${i} ${body}`,
    );
    const methods = sent.map(({ method }) => method);
    await expect
      .poll(() => parseResponses(client.received, methods).map(({ body }) => body), { interval: 1 })
      .toEqual(expected);
  }
});
