import { spawnSync } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { listen } from "./listen-on-urls.ts";

const url = (port: number) => ({ text: `http://127.0.0.1:${port}`, host: "127.0.0.1", port });

describe("listen()", () => {
  it("returns the URLs with the ports that the system chose", async () => {
    const listener = await listen({
      urls: [url(0), url(0)],
      flag: "listen-client-urls",
      services: [],
      maxRequestBytes: 1_000,
    });
    expect(listener.urls).toHaveLength(2);
    for (const text of listener.urls) expect(text).toMatch(/^http:\/\/127\.0\.0\.1:[1-9]\d+$/);
    await listener.close(0);
  });

  it("names the flag when a port is in use, and closes the sockets that it has already opened", async () => {
    const options = { flag: "listen-peer-urls", services: [], maxRequestBytes: 1_000 };
    const first = await listen({ ...options, urls: [url(0)] });
    const port = Number(new URL(first.urls[0] ?? "").port);
    await expect(listen({ ...options, urls: [url(0), url(port)] })).rejects.toThrow(
      `Cannot listen on http://127.0.0.1:${port} (--listen-peer-urls): the port is in use`,
    );
    await first.close(0);
  });

  it("listens on a Unix socket, even if a killed process left the file behind", async () => {
    const folder = await mkdtemp(join(tmpdir(), "sagong-listen-"));
    const path = join(folder, "client.sock");
    const left = `require("net").createServer().listen(${JSON.stringify(path)}, () => process.kill(process.pid, 9))`;
    spawnSync(process.execPath, ["-e", left]);
    const options = { flag: "listen-client-urls", services: [], maxRequestBytes: 1_000 };
    const urls = [{ text: `unix://${path}`, host: "", port: 0, path }];
    const listener = await listen({ ...options, urls });
    expect(listener.urls).toEqual([`unix://${path}`]);
    await expect(listen({ ...options, urls })).rejects.toThrow(
      `Cannot listen on unix://${path} (--listen-client-urls): the socket is in use`,
    );
    await listener.close(0);
    await rm(folder, { recursive: true });
  });
});
