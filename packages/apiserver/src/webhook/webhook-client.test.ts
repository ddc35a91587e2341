import { once } from "node:events";
import { createServer, connect } from "node:net";
import { realClock } from "@sagong/base/real";
import { type WebhookServer, webhookServer } from "@sagong/fixtures/webhook-server";
import { afterEach, describe, expect, it } from "vitest";
import type { ServicePort } from "./service-agent.ts";
import { WebhookClient } from "./webhook-client.ts";

const closers: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0)) await close();
});

async function startWebhookServer(
  ...given: Parameters<typeof webhookServer>
): Promise<WebhookServer> {
  const server = await webhookServer(...given);
  closers.push(() => server.close());
  return server;
}

function clientTo(port = 0, services: ServicePort[] = []): WebhookClient {
  const client = new WebhookClient({
    clock: realClock(),
    connectToService: async (service) => {
      services.push(service);
      const socket = connect({ port, host: "127.0.0.1", allowHalfOpen: true });
      await once(socket, "connect");
      return socket;
    },
  });
  closers.push(() => client.close());
  return client;
}

const QUESTION = { body: { kind: "Question" }, timeoutMs: 10_000 };

describe("WebhookClient.ask()", () => {
  it("sends the timeout to a webhook at a URL, and returns the response", async () => {
    const server = await startWebhookServer((question) => ({ question }));
    const answer = await clientTo().ask({ ...QUESTION, client: server.client });
    expect(answer).toEqual({ question: { kind: "Question" } });
    expect(server.asked).toEqual(["/?timeout=10s"]);
  });

  it("finds a service by name, and requires that name in its certificate", async () => {
    const server = await startWebhookServer(() => ({ fine: true }), "hook.tools.svc");
    const services: ServicePort[] = [];
    const client = clientTo(server.port, services);
    const service = { name: "hook", namespace: "tools", path: "/convert", port: 8443 };
    const { caBundle } = server;
    for (let i = 0; i < 2; i++)
      expect(await client.ask({ ...QUESTION, client: { service, caBundle } })).toEqual({
        fine: true,
      });
    // The second request reuses the connection.
    expect(services).toEqual([{ name: "hook", namespace: "tools", port: 8443 }]);
    expect(server.asked.at(0)).toBe("/convert?timeout=10s");
    const other = { ...service, name: "other" };
    await expect(client.ask({ ...QUESTION, client: { service: other, caBundle } })).rejects.toThrow(
      /other\.tools\.svc/,
    );
  });

  it("retries on a new connection if the server has closed the last one", async () => {
    const server = await startWebhookServer(() => ({ fine: true }), "hook.tools.svc");
    const services: ServicePort[] = [];
    const client = clientTo(server.port, services);
    const service = { name: "hook", namespace: "tools" };
    const question = { ...QUESTION, client: { service, caBundle: server.caBundle } };
    await client.ask(question);
    await server.leave();
    expect(await client.ask(question)).toEqual({ fine: true });
    expect(services).toHaveLength(2);
  });

  it("does not trust a server with an unknown CA", async () => {
    const { client } = await startWebhookServer(() => ({}));
    const { url } = client;
    await expect(clientTo().ask({ ...QUESTION, client: { url } })).rejects.toThrow(
      `Post "${url}?timeout=10s": tls: failed to verify certificate: x509: certificate signed by unknown authority`,
    );
  });

  it("gives up after its timeout", async () => {
    const { client } = await startWebhookServer(() => undefined);
    await expect(clientTo().ask({ ...QUESTION, client, timeoutMs: 50 })).rejects.toThrow(
      `Post "${client.url}?timeout=0.05s": context deadline exceeded`,
    );
  });

  it("rejects an endless response", async () => {
    const { client } = await startWebhookServer((_question, _path, response) => {
      const part = Buffer.alloc(1024 * 1024, " ");
      const more = (): void => {
        while (!response.destroyed && response.write(part));
      };
      response.on("drain", more);
      more();
    });
    await expect(clientTo().ask({ ...QUESTION, client })).rejects.toThrow(
      "the answer is larger than 33554432 bytes",
    );
  });

  it.each([
    [200, "<html>", /^the answer is no JSON/],
    [302, "", "the server responded with the status code 302"],
    [404, "", "the server could not find the requested resource"],
    [
      500,
      "no disk",
      'an error on the server ("no disk") has prevented the request from succeeding',
    ],
  ])("reports what is wrong with the response %i %j", async (code, body, message) => {
    const { client } = await startWebhookServer((_question, _path, response) => {
      response.writeHead(code, { location: "https://127.0.0.1:1/" }).end(body);
    });
    await expect(clientTo().ask({ ...QUESTION, client })).rejects.toThrow(message);
  });

  it("follows no redirect, and reveals nothing about its target (CVE-2020-8561)", async () => {
    let visits = 0;
    const other = await startWebhookServer(() => {
      visits++;
      return { hidden: true };
    });
    const { client } = await startWebhookServer((_question, _path, response) => {
      response.writeHead(307, { location: other.client.url }).end();
    });
    await expect(clientTo().ask({ ...QUESTION, client })).rejects.toThrow(
      "the server responded with the status code 307 but did not return more information",
    );
    expect(visits).toBe(0);
  });

  it("reports a refused connection", async () => {
    const server = createServer().listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address() as { port: number };
    server.close();
    await once(server, "close");
    const client = { url: `https://127.0.0.1:${port}/` };
    await expect(clientTo().ask({ ...QUESTION, client })).rejects.toThrow(
      `dial tcp 127.0.0.1:${port}: connect: connection refused`,
    );
  });
});
