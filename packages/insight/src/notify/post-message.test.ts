import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished, vi } from "vitest";
import { isLocalAddress, postMessage } from "./post-message.ts";

const NEVER = new AbortController().signal;

async function listen(handle: RequestListener): Promise<number> {
  const server = createServer(handle).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}

it.each([
  [204, undefined],
  [307, "the webhook answers with status 307"],
  [500, "the webhook answers with status 500"],
])("postMessage() sends one request, and reads only the status %i", async (status, result) => {
  const handle = vi.fn<RequestListener>((_, response) =>
    response.writeHead(status, { location: "/other" }).end("private"),
  );
  const url = `http://127.0.0.1:${await listen(handle)}/key`;
  expect(await postMessage(url, "{}", NEVER, () => false)).toBe(result);
  expect(handle).toHaveBeenCalledOnce();
});

it("postMessage() gives up on a silent webhook, and does not quote a bad URL", async () => {
  const timeout = new AbortController();
  const url = `http://127.0.0.1:${await listen(() => timeout.abort())}`;
  expect(await postMessage(url, "{}", timeout.signal, () => false)).toContain("in time");
  expect(await postMessage("key", "{}", NEVER)).toBe(
    "the webhook cannot be reached: ERR_INVALID_URL",
  );
});

it.each(["http://127.0.0.1", "http://localhost", "https://localhost"])(
  "postMessage() refuses %s",
  async (origin) => {
    const port = await listen((_, response) => response.end());
    expect(await postMessage(`${origin}:${port}`, "{}", NEVER)).toContain("loopback");
  },
);

it("isLocalAddress() allows private addresses", () => {
  const local = ["0.0.0.0", "::", "::1", "::ffff:7f00:1", "169.254.1.1", "fe80::1"];
  expect([...local, "10.0.0.1", "fd00::1"].filter(isLocalAddress)).toEqual(local);
});
