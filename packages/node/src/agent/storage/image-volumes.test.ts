import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { seededRandom } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { expect, it, onTestFinished } from "vitest";
import { ImageVolumes } from "./image-volumes.ts";
import { ImageAccess } from "../pod/images/image-access.ts";
import { startAuthenticatedRegistry } from "../runtime/cri/testing/guarded-registry.ts";

it("mounts an image volume for pods with accepted pull secrets, also after a restart", async () => {
  const clock = realClock();
  const dir = mkdtempSync(join(tmpdir(), "sagong-image-volumes-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const user = { username: "ann", password: "secret" };
  const registry = await startAuthenticatedRegistry({ within: (command) => command }, user);
  onTestFinished(() => registry.close());
  const open = () => {
    const { signal } = new AbortController();
    const imageAccess = new ImageAccess(clock);
    const dependencies = { clock, random: seededRandom(1), signal, imageAccess };
    return new ImageVolumes(join(dir, "images"), dependencies);
  };
  const unpack = async (folder: string, password: string, pullPolicy = "IfNotPresent") => {
    const volumes = open();
    const secret = { namespace: folder, name: "pull", uid: folder };
    await volumes.unpack({
      source: { reference: registry.image, pullPolicy },
      folder: join(dir, folder),
      credentials: async () => [{ username: "ann", password, secret }],
    });
    return readFileSync(join(dir, folder, "file"), "utf8");
  };
  expect(await unpack("a", "secret")).toBe("small\n");
  expect(await unpack("b", "secret", "Never")).toBe("small\n");
  await expect(unpack("c", "wrong")).rejects.toThrow(`Failed to pull image "${registry.image}"`);
  await expect(unpack("c", "wrong", "Never")).rejects.toThrow("is not present with pull policy");

  // Images are removed when the disk is full.
  const volumes = open();
  const [image, ...others] = await volumes.listImages();
  expect(others).toEqual([]);
  expect(image).toMatchObject({ tags: [registry.image], digests: [expect.any(String)] });
  expect(image?.sizeBytes).toBeGreaterThan(0);
  await volumes.removeImage(image?.id ?? "");
  expect(await volumes.listImages()).toEqual([]);
  await expect(unpack("d", "secret", "Never")).rejects.toThrow("is not present with pull policy");
  expect(await unpack("d", "secret")).toBe("small\n");
});
