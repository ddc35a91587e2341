/**
 * A test image built from the machine's own files: a static program with a shell and the usual Unix
 * tools.
 */
import { spawnSync } from "node:child_process";
import { copyFileSync, createWriteStream, mkdirSync, mkdtempSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { realClock, removeTreeSync } from "@sagong/base/real";
import { buildImage } from "../../../../images/archive/build-image.ts";
import { saveArchive } from "../../../../images/archive/save-archive.ts";
import { ImageStore } from "../../../../images/store/image-store.ts";
import type { NamedImage } from "../../../../images/store/name-index.ts";

/** Image name. Its default command sleeps, so it also serves as sandbox image. */
export const TEST_IMAGE = "localhost/sagong/busybox:1";

/** Writes an archive for `ctr images import`. */
export async function writeTestImages(path: string): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "sagong-image-"));
  try {
    const store = await ImageStore.open(join(folder, "store"), realClock());
    const image = await buildTestImage(store, join(folder, "root"));
    await pipeline(saveArchive(store, [image]), createWriteStream(path));
  } finally {
    removeTreeSync(folder);
  }
}

/** Builds the image from files that it writes to `root`. */
export async function buildTestImage(store: ImageStore, root: string): Promise<NamedImage> {
  const bin = join(root, "bin");
  mkdirSync(bin, { recursive: true });
  mkdirSync(join(root, "tmp"));
  const found = spawnSync("sh", ["-c", "command -v busybox"], { encoding: "utf8" });
  copyFileSync(found.stdout.trim(), join(bin, "busybox"));
  const names = spawnSync(join(bin, "busybox"), ["--list"], { encoding: "utf8" }).stdout;
  for (const name of names.split("\n")) {
    if (name !== "" && name !== "busybox") symlinkSync("busybox", join(bin, name));
  }
  return buildImage(store, TEST_IMAGE, { folder: root, config: { Cmd: ["sleep", "2147483647"] } });
}
