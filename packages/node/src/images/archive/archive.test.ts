import { execFileSync } from "node:child_process";
import {
  createReadStream,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { realClock } from "@sagong/base/real";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { digestOf } from "../format/digest.ts";
import { ImageStore } from "../store/image-store.ts";
import { unpackImage } from "../unpack/unpack-image.ts";
import { buildImage } from "./build-image.ts";
import { loadArchive } from "./load-archive.ts";
import { saveArchive } from "./save-archive.ts";

const platform = { os: "linux", architecture: "amd64" };
let dir = "";
let store: ImageStore;

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), "sagong-archive-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  store = await ImageStore.open(join(dir, "store"), realClock());
  mkdirSync(join(dir, "site/deep"), { recursive: true });
  writeFileSync(join(dir, "site/index.html"), "<h1>Hi</h1>");
  linkSync(join(dir, "site/index.html"), join(dir, "site/deep/same.html"));
  symlinkSync("index.html", join(dir, "site/home"));
});

const build = (name: string, more: object = {}) =>
  buildImage(store, name, {
    folder: join(dir, "site"),
    platform,
    config: { Cmd: ["/bin/web"], Env: ["A=1"] },
    ...more,
  });

/** Returns a tar archive of the given files (path → content). */
function tarOf(files: Readonly<Record<string, string | Uint8Array>>): AsyncIterable<Uint8Array> {
  const folder = mkdtempSync(join(dir, "tar-"));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(join(folder, path, ".."), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  execFileSync("tar", ["-C", folder, "-cf", `${folder}.tar`, "."]);
  return createReadStream(`${folder}.tar`);
}

describe("buildImage()", () => {
  it("produces the same digest for the same files, and keeps their content", async () => {
    const one = await build("web:1");
    expect((await build("web:2")).target.digest).toBe(one.target.digest);
    const opened = await store.openImage(one.target, platform, one.name);
    expect(opened.config).toMatchObject({
      architecture: "amd64",
      config: { Cmd: ["/bin/web"], Env: [expect.stringMatching(/^PATH=/), "A=1"] },
    });
    await unpackImage(store, opened, join(dir, "out"));
    expect(readFileSync(join(dir, "out/home"), "utf8")).toBe("<h1>Hi</h1>");
    expect(statSync(join(dir, "out/deep/same.html")).nlink).toBe(2);
  });

  it("builds on a base image, and can override its variables and command", async () => {
    const { target, name } = await build("base:1");
    const base = await store.openImage(target, platform, name);
    const over = await build("web:1", {
      base,
      at: "/srv/www",
      config: { Entrypoint: ["/run"], Env: ["A=2"] },
    });
    const { config, manifest } = await store.openImage(over.target, platform, over.name);
    expect(manifest.layers).toHaveLength(2);
    expect(config.config).toMatchObject({
      Entrypoint: ["/run"],
      Cmd: null,
      Env: [expect.stringMatching(/^PATH=/), "A=2"],
    });
    await unpackImage(store, { digest: "", config, manifest }, join(dir, "out"));
    expect(readdirSync(join(dir, "out")).toSorted()).toEqual(["deep", "home", "index.html", "srv"]);
    expect(readdirSync(join(dir, "out/srv/www")).toSorted()).toEqual([
      "deep",
      "home",
      "index.html",
    ]);
  });
});

describe("loadArchive()", () => {
  it("reads what saveArchive() writes", async () => {
    const image = await build("web:1");
    const other = await ImageStore.open(join(dir, "other"), realClock());
    const loaded = await loadArchive(other, saveArchive(store, [image]));
    expect(loaded).toMatchObject([
      { name: "docker.io/library/web:1", target: { digest: image.target.digest } },
    ]);
    expect((await other.collectGarbage()).freedBytes).toBe(0);
  });

  it("reads Docker's older archive format, and can rename the image", async () => {
    const layer = "layer".repeat(300);
    const config = JSON.stringify({
      architecture: "amd64",
      rootfs: { type: "layers", diff_ids: [digestOf(Buffer.from(layer))] },
    });
    const entry = { Config: "c0ffee.json", RepoTags: ["web:1", "web:2"], Layers: ["aa/layer.tar"] };
    const files = {
      "c0ffee.json": config,
      "aa/layer.tar": layer,
      "manifest.json": JSON.stringify([entry]),
      repositories: "{}",
    };
    const loadAndListNames = async (name?: string) =>
      (await loadArchive(store, tarOf(files), { name })).map((image) => image.name);
    expect(await loadAndListNames()).toEqual([
      "docker.io/library/web:1",
      "docker.io/library/web:2",
    ]);
    expect(await loadAndListNames("localhost/x:3")).toEqual(["localhost/x:3"]);
    const { target, name } = (await store.list())[0] ?? (await build("never"));
    expect((await store.openImage(target, platform, name)).manifest.layers).toMatchObject([
      { size: layer.length },
    ]);
  });

  it.each([
    ["that are not image archives", { "a.txt": "hello" }, "neither index.json nor manifest.json"],
    [
      "whose files do not match their digests",
      { [`blobs/sha256/${"0".repeat(64)}`]: "x", "index.json": "{}" },
      "Expected 1 bytes with digest sha256:000",
    ],
    [
      "that lack a layer",
      {
        "c.json": "{}",
        "manifest.json": '[{"Config":"c.json","RepoTags":["a:1"],"Layers":["../l.tar"]}]',
      },
      'has no "../l.tar"',
    ],
    [
      "without a name",
      { "c.json": "{}", "manifest.json": '[{"Config":"c.json","RepoTags":null,"Layers":[]}]' },
      "has no name for the image",
    ],
  ])("rejects archives %s", async (_, files, reason) => {
    await expect(loadArchive(store, tarOf(files))).rejects.toThrow(reason);
    expect(await store.list()).toEqual([]);
  });
});
