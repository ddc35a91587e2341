import { networkInterfaces } from "node:os";
import { expect, it, onTestFinished } from "vitest";
import { listen } from "./listen-on-urls.ts";

it("listen() serves both families on 0.0.0.0, as Go does", async ({ skip }) => {
  const addresses = Object.values(networkInterfaces()).flat();
  if (!addresses.some((one) => one?.address === "::1")) skip("skipped: needs IPv6");
  const listener = await listen({
    urls: [{ text: "http://0.0.0.0:0", host: "0.0.0.0", port: 0 }],
    flag: "listen-client-urls",
    services: [],
    maxRequestBytes: 1_000,
  });
  onTestFinished(() => listener.close(0));
  const { hostname, port } = new URL(listener.urls[0] ?? "");
  expect(hostname).toBe("0.0.0.0");
  for (const host of ["127.0.0.1", "[::1]"])
    expect((await fetch(`http://${host}:${port}/`)).status).toBe(404);
});
