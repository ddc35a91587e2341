import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { realClock } from "@sagong/base/real";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { digestOf } from "../format/digest.ts";
import { ImageStore, type OpenedImage } from "../store/image-store.ts";
import { TAR_END, tarHeader, tarPadding } from "../tar/write-tar.ts";
import { unpackForOverlay, unpackImage } from "./unpack-image.ts";

/** A tar archive with `d/a` (100,000 letters "a"), compressed by the program zstd. */
const ZSTD =
  "KLUv/aQAkAEAjQIAEgMKD8C3AUQt/g80SpG2HajqpU1TgR2C8yEGN2uUiKQpp6ceLVyY+wu3Rg8gYDfWDVzxC6eh/IJVi896gDKA2ydCl+Jg8l7n68ABBwWYT9wNBPvfhw==";
const ZSTD_DIFF_ID = "sha256:9908c0308e4f31fc0a75d895311c3fa52b48784ac4cac0f9c676fffb29e6509e";

let dir = "";
let store: ImageStore;

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), "sagong-unpack-image-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  store = await ImageStore.open(join(dir, "store"), realClock());
});

function tar(name: string, text: string): Buffer {
  const size = Buffer.byteLength(text);
  return Buffer.concat([
    tarHeader({ name, type: "file", size }),
    Buffer.from(text),
    tarPadding(size),
    TAR_END,
  ]);
}

/** Stores an image with compressed layers and the digests for its configuration. */
async function storeImage(
  ...layers: (readonly [packed: Uint8Array, diffId: string])[]
): Promise<OpenedImage> {
  const descriptors = [];
  for (const [packed] of layers) {
    descriptors.push({ mediaType: "", digest: await store.blobs.put(packed), size: packed.length });
  }
  const [config = { mediaType: "", digest: "", size: 0 }] = descriptors;
  const manifest = { kind: "manifest", mediaType: "", config, layers: descriptors } as const;
  return {
    digest: "",
    manifest,
    config: { rootfs: { type: "layers", diff_ids: layers.map(([, diffId]) => diffId) } },
  };
}

describe("unpackImage()", () => {
  it("applies all layers in order, with any compression", async () => {
    const [plain, packed] = [tar("plain", "1"), tar("d/b", "2")];
    const layers = await storeImage(
      [plain, digestOf(plain)],
      [Buffer.from(ZSTD, "base64"), ZSTD_DIFF_ID],
      [gzipSync(packed), digestOf(packed)],
    );
    await unpackImage(store, layers, join(dir, "out"));
    expect(readdirSync(join(dir, "out")).toSorted()).toEqual(["d", "plain"]);
    expect(readFileSync(join(dir, "out/d/a"), "utf8")).toBe("a".repeat(100_000));
    expect(readFileSync(join(dir, "out/d/b"), "utf8")).toBe("2");
  });

  it("unpacks one folder of an image, without files that later layers delete", async () => {
    const archive = (...names: readonly string[]): readonly [Buffer, string] => {
      const layer = Buffer.concat([
        ...names.map((name) => tar(name, name).subarray(0, -TAR_END.length)),
        TAR_END,
      ]);
      return [layer, digestOf(layer)];
    };
    const layers = await storeImage(
      archive("app/a", "app/old/b", "apple", "srv/c"),
      archive("app/d", "app/.wh.old", ".wh.srv"),
    );
    await unpackImage(store, layers, join(dir, "out"), { within: "/app/" });
    expect(readdirSync(join(dir, "out"))).toEqual(["app"]);
    expect(readdirSync(join(dir, "out/app")).toSorted()).toEqual(["a", "d"]);
    await unpackImage(store, layers, join(dir, "none"), { within: "/app/none" });
    expect(readdirSync(join(dir, "none"))).toEqual([]);
  });

  it.each([
    [
      "a truncated layer",
      () => gzipSync(tar("a", "x".repeat(1e5))).subarray(0, -20),
      "Cannot unpack the layer",
    ],
    [
      "a layer that does not match the image configuration",
      () => tar("a", "other"),
      "and the image's configuration says",
    ],
    [
      "a layer that is not an archive",
      () => Buffer.from("hello ".repeat(200)),
      "Cannot read the archive",
    ],
    [
      "a truncated zstd layer",
      () => Buffer.from(ZSTD, "base64").subarray(0, 60),
      "Cannot unpack the layer",
    ],
  ])("rejects %s, and leaves nothing behind", async (_, layer, reason) => {
    const good = tar("good", "1");
    const bad = await storeImage([good, digestOf(good)], [layer(), digestOf(good)]);
    await expect(unpackImage(store, bad, join(dir, "out"))).rejects.toThrow(reason);
    expect(readdirSync(dir)).toEqual(["store"]);
  });

  it("stops a decompression bomb before the disk is full", async () => {
    const bomb = tar("bomb", "0".repeat(20_000_000));
    const layers = await storeImage([gzipSync(bomb), digestOf(bomb)]);
    const limits = { bytes: 1_000_000, entries: 100 };
    await expect(unpackImage(store, layers, join(dir, "out"), { limits })).rejects.toThrow(
      "there is room for",
    );
    expect(readdirSync(dir)).toEqual(["store"]);
  });

  it("writes only into an empty folder", async () => {
    const layer = tar("a", "1");
    const layers = await storeImage([layer, digestOf(layer)]);
    mkdirSync(join(dir, "out"));
    await unpackForOverlay(store, layers, 0, join(dir, "out"), { lower: [] });
    writeFileSync(join(dir, "out/mine"), "");
    await expect(unpackImage(store, layers, join(dir, "out"))).rejects.toThrow("it is not empty");
    expect(readdirSync(join(dir, "out")).toSorted()).toEqual(["a", "mine"]);
  });

  it.runIf(canMount())("gives the same result as an overlayfs mount of the layers", async () => {
    const base = tarOf({
      "d/old": "1",
      "d/deep/old": "2",
      gone: "3",
      "e/stays": "4",
      "e/gone": "5",
    });
    const over = tarOf({ "d/.wh..wh..opq": "", "d/new": "6", ".wh.gone": "", "e/.wh.gone": "" });
    const layers = await storeImage([base, digestOf(base)], [over, digestOf(over)]);
    await unpackImage(store, layers, join(dir, "flat"));
    for (const layer of [0, 1])
      await unpackForOverlay(store, layers, layer, join(dir, `layer-${layer}`), { lower: [] });
    const listed = execFileSync("unshare", [
      "--mount",
      "sh",
      "-ec",
      'mkdir "$1/all"; mount -t overlay overlay -o "lowerdir=$1/layer-1:$1/layer-0" "$1/all"; cd "$1/all"; find . -type f | sort; cd "$1/flat"; find . -type f | sort',
      "sh",
      dir,
    ]);
    const files = ["./d/new", "./e/stays"];
    expect(listed.toString().trim().split("\n")).toEqual([...files, ...files]);
  });
});

function tarOf(files: Readonly<Record<string, string>>): Buffer {
  const entries = Object.entries(files).map(([name, text]) =>
    tar(name, text).subarray(0, -TAR_END.length),
  );
  return Buffer.concat([...entries, TAR_END]);
}

/** Requires root on Linux, `unshare` for a mount namespace, and setfattr. */
function canMount(): boolean {
  const can = spawnSync("unshare", ["--mount", "setfattr", "--version"]).status === 0;
  if (!can) console.log("skipped: needs root, unshare and setfattr");
  return can;
}
