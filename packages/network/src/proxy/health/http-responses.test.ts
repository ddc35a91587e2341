import { describe, expect, it, onTestFinished } from "vitest";
import { startHttpServer } from "./http-responses.ts";

describe("startHttpServer()", () => {
  it("rejects requests from websites", async () => {
    const answer = { type: "text/plain", body: "ok" };
    const server = await startHttpServer({ host: "127.0.0.1", port: 0 }, () => answer);
    onTestFinished(() => server.close());
    const url = `http://127.0.0.1:${server.port}/metrics`;
    expect((await fetch(url)).status).toBe(200);
    expect((await fetch(url, { headers: { origin: "https://example.com" } })).status).toBe(403);
  });

  it("refuses an invalid URL", async () => {
    const server = await startHttpServer({ host: "127.0.0.1", port: 0 }, () => undefined);
    onTestFinished(() => server.close());
    const response = await fetch(`http://127.0.0.1:${server.port}//`);
    expect(response.status).toBe(400);
    expect(await response.text()).toBe('the request has "//", expected a path\n');
  });
});
