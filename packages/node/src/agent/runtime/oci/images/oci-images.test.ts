import { mkdtempSync, rmSync } from "node:fs";
import http, { type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { seededRandom, VirtualClock } from "@sagong/base";
import { expect, it, onTestFinished, vi } from "vitest";
import { OciImages } from "./oci-images.js";

it.each([
  ["does not answer", () => {}, false],
  ["fails", (response: ServerResponse) => void response.writeHead(503).end(), true],
])("close() aborts a pull from a registry that %s", async (_, answer, isTriedAgain) => {
  const dir = mkdtempSync(join(tmpdir(), "sagong-oci-images-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const asked = vi.fn<() => void>();
  const server = http.createServer((_request, response) => {
    asked();
    answer(response);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  // The clock stands still, so a retry delay would never end by itself.
  const clock = new VirtualClock();
  const images = new OciImages(
    { storeDir: join(dir, "store"), layersDir: join(dir, "layers"), layersInUse: () => new Set() },
    { clock, random: seededRandom(1) },
  );
  const { port } = server.address() as AddressInfo;
  const ended = images
    .pullImage(`127.0.0.1:${port}/web:1`, { credentials: [] })
    .catch((error: unknown) => error);
  await vi.waitFor(() => {
    expect(asked).toHaveBeenCalled();
    expect(clock.nextAtMs() !== undefined).toBe(isTriedAgain);
  });
  images.close();
  expect(await ended).toEqual(new Error("closed"));
});
