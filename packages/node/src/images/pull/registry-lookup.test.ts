import { once } from "node:events";
import http from "node:http";
import { type AddressInfo, connect } from "node:net";
import { type Clock, VirtualClock } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { describe, expect, it, onTestFinished } from "vitest";
import { parseImageReference } from "../format/image-reference.js";
import {
  ImageError,
  type ImageErrorReason,
  NoConnectionError,
  RegistryRefusalError,
} from "../image-error.js";
import { isPlaceholderName, RegistryLookup } from "./registry-lookup.js";

/** A registry that has only the image `web:1`. Returns its address and the requests that it gets. */
function startTestRegistry(): Promise<StartedServer> {
  return startServer((url) => (["/v2/web/manifests/1", "/v2/"].includes(url) ? 200 : 404));
}

interface StartedServer {
  readonly host: string;
  readonly asked: readonly string[];
}

/**
 * Returns an address owned by this test that refuses connections: the local end of an open
 * connection.
 */
async function refusingAddress(): Promise<string> {
  const { host } = await startTestRegistry();
  const socket = connect(Number(host.split(":")[1]), "127.0.0.1");
  onTestFinished(() => void socket.destroy());
  await once(socket, "connect");
  return `127.0.0.1:${socket.localPort}`;
}

async function startServer(statusOf: (url: string) => number): Promise<StartedServer> {
  const asked: string[] = [];
  const server = http.createServer(({ method, url = "" }, response) => {
    asked.push(`${method} ${url}`);
    response.writeHead(statusOf(url)).end();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return { host: `127.0.0.1:${(server.address() as AddressInfo).port}`, asked };
}

it("requireImage() requests only the manifest", async () => {
  const lookup = new RegistryLookup(realClock());
  const { host, asked } = await startTestRegistry();
  await lookup.requireImage(`${host}/web:1`, {});
  expect(asked).toEqual(["HEAD /v2/web/manifests/1"]);
  await expect(lookup.requireImage(`${host}/other:1`, {})).rejects.toThrow(
    `${host} has no other:1`,
  );
});

describe("requireImage() distinguishes a denied pull from an unreachable registry", () => {
  const failure = async (host: string): Promise<unknown> =>
    new RegistryLookup(realClock())
      .requireImage(`${host}/web:2`, {})
      .catch((error: unknown) => error);

  it.each([401, 403, 404, 429, 503])("if the registry responds with status %i", async (status) => {
    for (const ofRegistry of [200, 401]) {
      const { host } = await startServer((url) => (url === "/v2/" ? ofRegistry : status));
      expect(await failure(host)).toBeInstanceOf(RegistryRefusalError);
    }
  });

  it.each([403, 404, 502])(
    "if a proxy responds to every request with status %i",
    async (status) => {
      const { host } = await startServer(() => status);
      const error = await failure(host);
      expect(error).toBeInstanceOf(ImageError);
      expect(error).not.toBeInstanceOf(RegistryRefusalError);
    },
  );

  it("if Docker Hub does not know the name of an official image", () => {
    const isInvented = (name: string, reason: ImageErrorReason) =>
      isPlaceholderName(parseImageReference(name), { reason });
    expect(isInvented("none", "denied")).toBe(true);
    expect(isInvented("busybox:no-such-tag", "not-found")).toBe(false);
    expect(isInvented("someone/private", "denied")).toBe(false);
    expect(isInvented("registry.example/library/none", "denied")).toBe(false);
  });

  it("if nothing listens at the registry's address", async () => {
    expect(await failure(await refusingAddress())).toBeInstanceOf(NoConnectionError);
  });

  it("if a mirror lacks the image and the registry is unreachable", async () => {
    const { host, asked } = await startTestRegistry();
    const closed = await refusingAddress();
    const settings = { mirrors: { [closed]: [`http://${host}`] } };
    const found = new RegistryLookup(realClock()).requireImage(`${closed}/web:2`, { settings });
    await expect(found).rejects.toBeInstanceOf(NoConnectionError);
    expect(asked).toEqual([`HEAD /v2/web/manifests/2?ns=${encodeURIComponent(closed)}`]);
  });
});

it("requireImage() fails fast, and does not retry the same registry immediately", async () => {
  const virtual = new VirtualClock();
  let waits = 0;
  // The timeout fires before any connection is ready.
  const clock: Clock = {
    wallMs: () => virtual.wallMs(),
    monotonicMs: () => virtual.monotonicMs(),
    schedule: (delayMs, callback) => {
      waits++;
      queueMicrotask(() => virtual.advance(delayMs));
      return virtual.schedule(delayMs, callback);
    },
  };
  const lookup = new RegistryLookup(clock);
  const { host } = await startTestRegistry();
  const ask = (name: string): Promise<void> => lookup.requireImage(`${host}/${name}`, {});
  await expect(ask("web:1")).rejects.toThrow("no connection within 3 s");
  const before = waits;
  await expect(ask("other:1")).rejects.toThrow("no connection within 3 s");
  expect(waits).toBe(before);
  virtual.advance(10_000);
  await expect(ask("web:1")).rejects.toThrow("no connection within 3 s");
  expect(waits).toBeGreaterThan(before);
});
