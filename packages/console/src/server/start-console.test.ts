import { once } from "node:events";
import { type IncomingMessage, request as httpRequest } from "node:http";
import { gunzipSync } from "node:zlib";
import { VirtualClock } from "@sagong/base";
import type { ObjectSession } from "@sagong/client/objects";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type ConsoleServer, startConsole } from "./start-console.ts";
import "../../../../scripts/build/page.mjs"; // Builds the page, which the console serves.

let server: ConsoleServer;
let base: URL;

beforeAll(async () => {
  const answers: Readonly<Record<string, unknown>> = {
    "/version": { gitVersion: "v1.36.0" },
    "/apis/authentication.k8s.io/v1/selfsubjectreviews": {
      status: { userInfo: { username: "kim" } },
    },
  };
  const session = {
    calls: { json: ({ path }: { path: string }) => Promise.resolve(answers[path]) },
    namespace: "shop",
    clock: new VirtualClock(),
  } as unknown as ObjectSession; // The parts that the tested call uses.
  server = await startConsole({
    session,
    clock: session.clock,
    server: "https://cluster",
    store: { missing: "there is no store" },
    port: 0,
  });
  base = new URL(server.newAddress());
});

afterAll(() => server.close());

interface RequestOptions {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: unknown;
}

async function send(
  path: string,
  { method = "POST", headers = {}, body = {} }: RequestOptions = {},
) {
  const call = httpRequest(new URL(path, base), { method, headers });
  call.end(method === "GET" ? undefined : JSON.stringify(body));
  const [response] = (await once(call, "response")) as [IncomingMessage];
  let text = "";
  for await (const part of response.setEncoding("latin1")) text += part;
  return { status: response.statusCode, headers: response.headers, text };
}

function newCode(): string {
  return new URL(server.newAddress()).hash.replace("#code=", "");
}

async function newToken(): Promise<string> {
  const { text } = await send("/sign-in", { body: { code: newCode() } });
  return (JSON.parse(text) as { readonly token: string }).token;
}

describe("startConsole()", () => {
  it("exchanges a browser's code for a token, and accepts calls with it", async () => {
    const headers = { authorization: `Bearer ${await newToken()}` };
    const { status, text } = await send("/call/cluster", { headers });
    expect(status).toBe(200);
    expect(JSON.parse(text)).toEqual({
      server: "https://cluster",
      version: "v1.36.0",
      isForeign: true,
      user: "kim",
      namespace: "shop",
    });
  });

  it("refuses a code that was used", async () => {
    const body = { code: newCode() };
    expect((await send("/sign-in", { body })).status).toBe(200);
    expect(await send("/sign-in", { body })).toMatchObject({
      status: 401,
      text: expect.stringContaining("already used"),
    });
  });

  it.each([{}, { authorization: "Bearer x" }, { authorization: "" }, { cookie: "token=x" }])(
    "refuses a call without a valid token: %o",
    async (headers) => {
      expect((await send("/call/cluster", { headers })).status).toBe(401);
    },
  );

  it.each(["/", "/console.js", "/call/cluster", "/sign-in"])(
    "refuses a foreign Host for %s, as in DNS rebinding",
    async (path) => {
      const method = path.includes("/c") && !path.includes(".") ? "POST" : "GET";
      const headers = {
        host: `rebound.example:${base.port}`,
        authorization: `Bearer ${await newToken()}`,
      };
      expect(await send(path, { method, headers })).toMatchObject({
        status: 403,
        text: expect.stringContaining("Host is"),
      });
    },
  );

  it("refuses a foreign Origin, even with a valid token or code", async () => {
    const headers = { origin: "http://other.example", authorization: `Bearer ${await newToken()}` };
    expect((await send("/call/cluster", { headers })).status).toBe(403);
    const code = newCode();
    expect((await send("/sign-in", { headers, body: { code } })).status).toBe(403);
    expect((await send("/sign-in", { body: { code } })).status).toBe(200);
  });

  it("blocks cross-site reads, framing and scripts, and sets no cookie", async () => {
    const { headers } = await send("/", { method: "GET" });
    expect(headers["content-security-policy"]).toMatch(/^default-src 'none'; script-src 'self';/);
    expect(headers["content-security-policy"]).toContain("frame-ancestors 'none'");
    expect(headers["access-control-allow-origin"]).toBeUndefined();
    expect(headers["set-cookie"]).toBeUndefined();
  });

  it("compresses the page only for clients that accept it", async () => {
    expect((await send("/", { method: "GET" })).text).toContain("<!doctype html>");
    const headers = { "accept-encoding": "gzip, deflate, br" };
    const compressed = await send("/", { method: "GET", headers });
    expect(compressed.headers["content-encoding"]).toBe("gzip");
    expect(gunzipSync(Buffer.from(compressed.text, "latin1")).toString()).toContain("<!doctype");
  });

  it.each([
    ["/call/unknown", {}, 404],
    ["/call/toString", {}, 404],
    ["/call/cluster", "text", 400],
    ["/call/cluster", "x".repeat(5 * 1024 * 1024), 400],
  ])("answers a bad call %s with an error", async (path, body, status) => {
    const headers = { authorization: `Bearer ${await newToken()}` };
    const answer = await send(path, { headers, body });
    expect(answer.status).toBe(status);
    expect(JSON.parse(answer.text)).toEqual({ message: expect.any(String) });
  });
});
