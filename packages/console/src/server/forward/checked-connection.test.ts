import { once } from "node:events";
import { createServer, type IncomingMessage, request as httpRequest } from "node:http";
import { type AddressInfo, connect, createServer as createTcpServer } from "node:net";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { CheckedConnection } from "./checked-connection.ts";

describe("CheckedConnection", () => {
  const pod = createServer((request, response) => {
    request.pipe(response.writeHead(200, { "x-path": request.url }));
  });
  const forwarder = createTcpServer({ allowHalfOpen: true }, (socket) => {
    const client = new CheckedConnection(socket);
    const target = connect({ port: (pod.address() as AddressInfo).port, allowHalfOpen: true });
    client.once("close", () => target.destroy());
    client.pipe(target);
    target.pipe(client);
  });
  let port = 0;

  beforeAll(async () => {
    for (const server of [pod, forwarder]) {
      server.listen(0, "127.0.0.1");
      await once(server, "listening");
    }
    port = (forwarder.address() as AddressInfo).port;
  });
  afterAll(() => {
    forwarder.close();
    pod.close().closeAllConnections();
  });

  async function send(host: string, body: string) {
    const headers = { host, "content-length": String(body.length) };
    // Like a browser, which uses a connection for one host only.
    const place = { port, host: "127.0.0.1", path: "/a", agent: false } as const;
    const call = httpRequest({ ...place, method: "POST", headers });
    call.end(body);
    const [response] = (await once(call, "response")) as [IncomingMessage];
    let text = "";
    for await (const part of response.setEncoding("latin1")) text += part;
    return { status: response.statusCode, text };
  }

  it("forwards a large request and its response", async () => {
    const body = "0123456789".repeat(200_000);
    expect(await send(`localhost:${port}`, body)).toEqual({ status: 200, text: body });
  });

  it("answers a request for a foreign host (DNS rebinding) without forwarding it", async () => {
    expect(await send(`rebound.example:${port}`, "x")).toMatchObject({
      status: 403,
      text: expect.stringContaining("expected localhost"),
    });
  });

  it("reassembles a split header, and keeps a half-closed connection open", async () => {
    const socket = connect({ port, host: "127.0.0.1", allowHalfOpen: true });
    onTestFinished(() => void socket.destroy());
    for (const part of [
      "GE",
      "T /parts HTTP/1.1\r\nHo",
      "st: localhost\r\nconnection: close\r\n\r\n",
    ]) {
      socket.write(part);
      await new Promise((resolve) => setImmediate(resolve));
    }
    socket.end();
    let text = "";
    for await (const part of socket.setEncoding("latin1")) text += part;
    expect(text).toContain("x-path: /parts");
  });
});
