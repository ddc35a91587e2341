import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import http, { type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { seededRandom, VirtualClock } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { expect, it, onTestFinished, vi } from "vitest";
import { buildImage } from "../../../../images/archive/build-image.ts";
import { BlobFolder } from "../../../../images/store/blob-folder.ts";
import { ImageStore } from "../../../../images/store/image-store.ts";
import { OciImages } from "./oci-images.ts";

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

it("imageStatus() reads only the wanted image again, and notices new names and damage", async () => {
  const dir = mkdtempSync(join(tmpdir(), "sagong-oci-images-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const [clock, storeDir, folder] = [realClock(), join(dir, "store"), join(dir, "root")];
  mkdirSync(folder);
  const store = await ImageStore.open(storeDir, clock);
  const build = (name: string) => buildImage(store, name, { folder, config: { Cmd: [name] } });
  const web = await build("web:1");
  await build("db:1");
  const images = new OciImages(
    { storeDir, layersDir: join(dir, "layers"), layersInUse: () => new Set() },
    { clock, random: seededRandom(1) },
  );
  const id = (await images.imageStatus("web:1"))?.id ?? "";

  await store.name(["localhost/web:2"], web.target);
  const read = vi.spyOn(BlobFolder.prototype, "read");
  onTestFinished(() => read.mockRestore());
  expect((await images.imageStatus(id))?.tags).toEqual([web.name, "localhost/web:2"]);
  expect(new Set(read.mock.calls.flat())).toEqual(new Set([web.target.digest, id]));

  writeFileSync(store.blobs.path(web.target.digest), "{}");
  expect(await images.imageStatus("web:1")).toBeUndefined();
  expect(await images.imageStatus("db:1")).toBeDefined();
});
