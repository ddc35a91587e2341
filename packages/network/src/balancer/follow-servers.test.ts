import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterEach, expect, it, vi } from "vitest";
import { startServerDiscovery, readServers } from "./follow-servers.ts";

const SLICE = {
  endpoints: [{ addresses: ["10.0.0.1"] }, { addresses: ["10.0.0.2"] }],
  ports: [{ port: 6443 }],
};
const URLS = ["https://10.0.0.1:6443", "https://10.0.0.2:6443"];
const dir = mkdtempSync(`${tmpdir()}/sagong-servers-`);
afterEach(() => rmSync(dir, { recursive: true, force: true }));

it("startServerDiscovery() keeps the node's join address as the last fallback", async () => {
  const file = `${dir}/servers.json`;
  const setServers = vi.fn<(urls: readonly string[]) => void>();
  const joined = "https://api.example.com:6443";
  const stop = startServerDiscovery(
    { file, preferred: undefined, joined },
    {
      balancer: { setServers },
      client: { get: vi.fn<() => Promise<never>>().mockResolvedValue(SLICE as never) },
      clock: realClock(),
      logger: silentLogger,
    },
  );
  await vi.waitFor(() => expect(readServers(file)).toEqual(URLS));
  await stop();
  expect(setServers.mock.calls).toEqual([[[...URLS, joined]]]);
});
