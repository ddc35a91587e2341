import { once } from "node:events";
import { request as httpRequest, type IncomingMessage } from "node:http";
import { type ClientHttp2Session, connect } from "node:http2";
import { connect as connectTcp, type Socket } from "node:net";
import { afterEach, describe, expect, it, vi } from "vitest";
import { createHttpServer } from "../create-http-server.ts";
import type { RpcServer } from "../server.ts";
import { TRANSPORTS } from "../transport.ts";
import type { HttpHandler, HttpResponse } from "./http-exchange.ts";

interface Answer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly text: string;
}

const open: RpcServer[] = [];
afterEach(async () => {
  await Promise.all(open.splice(0).map((server) => server.close(0)));
});

const VARIANTS = TRANSPORTS.flatMap((transport) => [
  { transport, http: 1 as const },
  { transport, http: 2 as const },
]);

describe.each(VARIANTS)("createHttpServer() over $transport, HTTP/$http", (variant) => {
  const { transport, http } = variant;
  const serve = async (handler: HttpHandler): Promise<number> => {
    const server = createHttpServer({ transport, handler });
    open.push(server);
    return (await server.listen({ host: "127.0.0.1", port: 0 })).port;
  };
  const send = http === 1 ? sendHttp1 : sendHttp2;

  it("carries the method, path, headers and body of a request, and the response", async () => {
    const port = await serve((request, response) => {
      void (async () => {
        const parts: Uint8Array[] = [];
        for await (const part of request.body) parts.push(part);
        const { method, url, headers } = request;
        response.statusCode = 201;
        response.setHeader("content-type", "application/json");
        response.setHeader("warning", ["a", "b"]);
        const body = Buffer.concat(parts).toString();
        response.end(Buffer.from(JSON.stringify({ method, url, mark: headers["mark"], body })));
      })();
    });
    const answer = await send(port, { method: "POST", path: "/a?b=c", body: "x".repeat(200_000) });
    expect(answer.status).toBe(201);
    expect(answer.headers["content-type"]).toBe("application/json");
    expect(answer.headers["warning"]).toBe("a, b");
    expect(answer.headers["date"]).toMatch(/GMT$/);
    expect(JSON.parse(answer.text)).toEqual({
      method: "POST",
      url: "/a?b=c",
      mark: "yes",
      body: "x".repeat(200_000),
    });
  });

  it("HEAD, 204 and 304 have no content, whatever the handler writes", async () => {
    const port = await serve((request, response) => {
      response.statusCode = Number(request.url.slice(1));
      response.end(Buffer.from("content"));
    });
    expect(await send(port, { method: "HEAD", path: "/200" })).toMatchObject({ text: "" });
    expect(await send(port, { path: "/204" })).toMatchObject({ status: 204, text: "" });
    expect(await send(port, { path: "/304" })).toMatchObject({ status: 304, text: "" });
  });

  it("setHeader() rejects an invalid header", async () => {
    const port = await serve((_request, response) => {
      let refused = 0;
      for (const [name, value] of [
        ["a b", "x"],
        ["a", "x\r\ny: z"],
      ] as const) {
        try {
          response.setHeader(name, value);
        } catch (error) {
          if (error instanceof TypeError) refused++;
        }
      }
      response.end(Buffer.from(String(refused)));
    });
    expect(await send(port, { path: "/" })).toMatchObject({ text: "2" });
  });

  it("sends a complete early response without waiting for the request body", async () => {
    const bodyFailed = vi.fn<(error: unknown) => void>();
    const port = await serve((request, response) => {
      void (async () => {
        try {
          for await (const part of request.body) {
            if (part.length > 0) response.end(Buffer.from("enough"));
          }
        } catch (error) {
          bodyFailed(error);
        }
      })();
    });
    const answer = await send(port, { method: "POST", path: "/", body: "begin", isOpen: true });
    expect(answer.text).toBe("enough");
    await vi.waitFor(() => expect(bodyFailed).toHaveBeenCalledTimes(1));
  });

  it("write() signals backpressure, and drained() resolves on read or disconnect", async () => {
    const seen = { bytes: 0, isBehind: false, isOver: false };
    const port = await serve((request, response) => {
      request.signal.addEventListener("abort", () => {
        seen.isOver = true;
      });
      void writeUntilClosed(response, seen);
    });
    const stream = await startRequest(port, http);
    await vi.waitFor(() => expect(seen.isBehind).toBe(true));
    // Windows, queues and the kernel's buffers hold a few megabytes.
    expect(seen.bytes).toBeLessThan(64_000_000);
    const before = seen.bytes;
    stream.resume();
    await vi.waitFor(() => expect(seen.bytes).toBeGreaterThan(before));
    stream.destroy();
    await vi.waitFor(() => expect(seen.isOver).toBe(true));
  });

  it("aborts the signal and fails the body when the client disconnects", async () => {
    const over = vi.fn<(error: unknown) => void>();
    const begun = vi.fn<() => void>();
    const port = await serve((request, response) => {
      response.flushHeaders();
      void (async () => {
        for await (const part of request.body) if (part.length > 0) begun();
      })().catch(over);
    });
    const stream = await startRequest(port, http);
    await vi.waitFor(() => expect(begun).toHaveBeenCalled());
    stream.destroy();
    await vi.waitFor(() => expect(over).toHaveBeenCalledTimes(1));
  });

  it("destroy() makes the client see the response as incomplete", async () => {
    const port = await serve((_request, response) => {
      response.write(Buffer.from("half"));
      response.destroy();
    });
    await expect(send(port, { path: "/" })).rejects.toThrow(/./);
  });

  it("close() lets a response in progress finish", async () => {
    let response: HttpResponse | undefined;
    const port = await serve((_request, given) => {
      response = given;
    });
    const answer = send(port, { path: "/" });
    await vi.waitFor(() => expect(response).toBeDefined());
    const closed = open.pop()?.close(20_000);
    response?.end(Buffer.from("late"));
    expect(await answer).toMatchObject({ text: "late" });
    await closed;
  });
});

describe("createHttpServer()", () => {
  it("detects HTTP/1.1 when the first TCP segment holds only one letter", async () => {
    const server = createHttpServer({ handler: (_request, response) => response.end() });
    open.push(server);
    const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
    const socket = connectTcp({ host: "127.0.0.1", port, noDelay: true });
    socket.write("P");
    await new Promise((resolve) => setImmediate(resolve));
    socket.write("UT / HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n\r\n");
    expect(String((await once(socket, "data"))[0])).toMatch(/^HTTP\/1\.1 200 /);
    socket.destroy();
  });
});

async function writeUntilClosed(
  response: HttpResponse,
  seen: { bytes: number; isBehind: boolean },
): Promise<void> {
  const part = Buffer.alloc(64 * 1024);
  while (!response.writableEnded) {
    seen.bytes += part.length;
    if (response.write(part)) continue;
    seen.isBehind = response.writableNeedDrain;
    await response.drained();
  }
}

interface TestRequest {
  readonly method?: string;
  readonly path: string;
  readonly body?: string;
  /** Whether the request body stays open. */
  readonly isOpen?: boolean;
}

async function sendHttp1(port: number, sent: TestRequest): Promise<Answer> {
  const { method = "GET", path, body = "", isOpen = false } = sent;
  const headers = { mark: "yes", ...(isOpen ? { "content-length": 1_000_000 } : {}) };
  const request = httpRequest({ host: "127.0.0.1", port, method, path, headers, agent: false });
  if (isOpen) request.write(body);
  else request.end(body);
  const [response] = (await once(request, "response")) as [IncomingMessage]; // Node emits the event with this type.
  let text = "";
  for await (const chunk of response) text += String(chunk);
  request.destroy();
  return { status: response.statusCode ?? 0, headers: response.headers, text };
}

async function sendHttp2(port: number, sent: TestRequest): Promise<Answer> {
  const session = connect(`http://127.0.0.1:${port}`);
  try {
    return await collect(session, sent);
  } finally {
    session.destroy();
  }
}

async function collect(
  session: ClientHttp2Session,
  { method = "GET", path, body, isOpen = false }: TestRequest,
): Promise<Answer> {
  const headers = { ":method": method, ":path": path, mark: "yes" };
  const stream = session.request(headers, { endStream: body === undefined });
  if (isOpen) stream.write(body);
  else if (body !== undefined) stream.end(body);
  const [head] = (await once(stream, "response")) as [Answer["headers"]]; // Node emits the event with this type.
  let text = "";
  for await (const chunk of stream) text += String(chunk);
  return { status: Number(head[":status"]), headers: head, text };
}

/** Starts a request and its body. Nobody reads the response yet. */
async function startRequest(
  port: number,
  http: 1 | 2,
): Promise<{ resume(): unknown; destroy(): unknown }> {
  if (http === 1) {
    const headers = { "content-length": 100 };
    const request = httpRequest({ host: "127.0.0.1", port, method: "POST", headers, agent: false });
    request.write("x");
    // The cast describes the arguments of the event.
    const [response] = (await once(request, "response")) as [IncomingMessage];
    return response;
  }
  const session = connect(`http://127.0.0.1:${port}`);
  const stream = session.request({ ":method": "POST", ":path": "/" });
  stream.on("error", () => {});
  stream.once("close", () => session.destroy());
  stream.write("x");
  await once(stream, "response");
  return stream;
}

describe.each(TRANSPORTS)("createHttpServer() with upgrades over %s", (transport) => {
  const serve = async (handler: HttpHandler): Promise<number> => {
    const server = createHttpServer({ transport, handler, upgrades: true });
    open.push(server);
    return (await server.listen({ host: "127.0.0.1", port: 0 })).port;
  };
  const ask = (port: number): Socket => {
    const socket = connectTcp({ host: "127.0.0.1", port });
    socket.write(
      "POST /a HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: echo\r\nContent-Length: 0\r\n\r\nfirst",
    );
    return socket;
  };

  it("passes the connection to the handler, with any bytes sent after the request", async () => {
    const over = vi.fn<() => void>();
    const port = await serve((request) => {
      request.signal.addEventListener("abort", over);
      const connection = request.takeConnection?.();
      connection?.write("HTTP/1.1 101 Switching Protocols\r\n\r\n");
      connection?.pipe(connection);
    });
    const socket = ask(port);
    let text = "";
    socket.setEncoding("utf8").on("data", (part: string) => {
      text += part;
    });
    await vi.waitFor(() => expect(text).toMatch(/^HTTP\/1\.1 101 .*\r\n\r\nfirst$/s));
    expect(over).not.toHaveBeenCalled();
    socket.end("last");
    await once(socket, "close");
    expect(text).toMatch(/firstlast$/);
    await vi.waitFor(() => expect(over).toHaveBeenCalledTimes(1));
  });

  it("sends a full response and closes the connection if the handler does not upgrade", async () => {
    const port = await serve((_request, response) => {
      response.statusCode = 403;
      void writeUntilClosed(response, { bytes: 0, isBehind: false });
    });
    const refused = ask(port);
    const [first] = (await once(refused, "data")) as [Buffer]; // Node emits the event with this type.
    expect(first.toString("latin1")).toMatch(/^HTTP\/1\.1 403 /);
    refused.destroy();
    const brief = await serve((_request, response) => response.end(Buffer.from("no")));
    const socket = ask(brief);
    let text = "";
    for await (const part of socket) text += String(part);
    expect(text).toMatch(/connection: close\r\n.*\r\n\r\nno$/is);
  });

  // A client may reuse its connection before Node has reported that the last response is sent.
  it.each(["echo", "h2c"])("answers an upgrade to %s after the response before it", async (to) => {
    const port = await serve((request, response) => {
      setImmediate(() => response.end(Buffer.from(`<${request.url}>`)));
    });
    const socket = connectTcp({ host: "127.0.0.1", port });
    const upgrade = `Connection: Upgrade, close\r\nUpgrade: ${to}`;
    socket.write(
      `GET /a HTTP/1.1\r\nHost: x\r\n\r\nGET /b HTTP/1.1\r\nHost: x\r\n${upgrade}\r\n\r\n`,
    );
    expect((await socket.toArray()).join("").match(/<.*?>/g)).toEqual(["</a>", "</b>"]);
  });

  it.each([
    { after: "nothing", last: "" },
    {
      after: "an upgrade",
      last: "GET / HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n",
    },
  ])(
    "aborts pipelined requests when their client leaves, with $after behind them",
    async ({ last }) => {
      const signals: AbortSignal[] = [];
      const port = await serve((request) => void signals.push(request.signal));
      const socket = connectTcp({ host: "127.0.0.1", port });
      socket.write("GET / HTTP/1.1\r\nHost: x\r\n\r\n".repeat(2) + last);
      await vi.waitFor(() => expect(signals).toHaveLength(2));
      socket.resetAndDestroy();
      await vi.waitFor(() => expect(signals.map(({ aborted }) => aborted)).toEqual([true, true]));
    },
  );

  it("refuses an upgrade whose body has not arrived, and survives a reset", async () => {
    const signals: AbortSignal[] = [];
    const port = await serve((request, response) => {
      signals.push(request.signal);
      if (request.url === "/refused") response.end(Buffer.from("no"));
    });
    const askFor = (path: string): Socket => {
      const socket = connectTcp({ host: "127.0.0.1", port });
      const headers = "Host: x\r\nConnection: Upgrade\r\nUpgrade: echo\r\nContent-Length: 5";
      socket.write(`POST ${path} HTTP/1.1\r\n${headers}\r\n\r\n`);
      return socket;
    };
    expect((await askFor("/refused").toArray()).join("")).toMatch(/\r\n\r\nno$/);
    const waiting = askFor("/unanswered");
    await vi.waitFor(() => expect(signals).toHaveLength(2));
    waiting.resetAndDestroy();
    await vi.waitFor(() => expect(signals.map(({ aborted }) => aborted)).toEqual([true, true]));
  });
});
