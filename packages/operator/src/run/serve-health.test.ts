import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { MetricsRegistry } from "@sagong/base";
import { expect, it, onTestFinished } from "vitest";
import { serveHealth } from "./serve-health.ts";

it.each([
  [200, {}],
  [200, { host: "operator.shop.svc:8080" }],
  [403, { origin: "https://page.example" }],
  [403, { host: "page.example:8080", "accept-language": "en" }],
])("serveHealth() answers %i to %j", async (status, headers) => {
  const host = "127.0.0.1";
  const server = await serveHealth({ host, port: 0 }, new MetricsRegistry(), () => []);
  onTestFinished(() => server.close());
  const request = get({ host, port: server.port, path: "/metrics", headers });
  const [response] = (await once(request, "response")) as [IncomingMessage];
  expect(response.resume().statusCode).toBe(status);
});
