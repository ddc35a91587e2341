/** Everyday use of images: Sagong's registry and commands, with skopeo as the other client. */
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { removeTreeSync } from "@sagong/base/real";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { findTool, type Outcome, run } from "../support/tools.ts";
import { SAGONG } from "../support/sagong-program.ts";

const dir = mkdtempSync(join(tmpdir(), "sagong-image-commands-"));
const words = ["registry", "--listen", "127.0.0.1:0", "--data-dir", join(dir, "registry")];
const registry = spawn(process.execPath, [SAGONG, ...words], {
  stdio: ["ignore", "ignore", "pipe"],
});
const ended = once(registry, "close");
let host = "";

beforeAll(async () => {
  let said = "";
  // The output is read to the end, because a daemon blocks when nobody reads its log.
  const port = await new Promise<string>((resolve, reject) => {
    registry.stderr.on("data", (text) => {
      said += String(text);
      const [, found] = /registry is listening .*port=(\d+)/.exec(said) ?? [];
      if (found !== undefined) resolve(found);
    });
    registry.once("close", () => reject(new Error(said)));
  });
  host = `localhost:${port}`;
  mkdirSync(join(dir, "site"));
  writeFileSync(join(dir, "site/index.html"), "<h1>Hello</h1>".repeat(1000));
});
afterAll(async () => {
  registry.kill();
  await ended;
  removeTreeSync(dir);
});

/** Runs an image command with its own store, like a separate machine. */
async function runImageCommand(store: string, ...args: string[]): Promise<Outcome> {
  const outcome = await run(process.execPath, [
    SAGONG,
    "image",
    ...args,
    "--store",
    join(dir, store),
  ]);
  return requireSuccess(outcome);
}

function requireSuccess(outcome: Outcome): Outcome {
  if (outcome.code !== 0) throw new Error(outcome.stderr);
  return outcome;
}

describe("sagong image and sagong registry", () => {
  it("an image survives a round trip from a folder to the registry and back", async () => {
    const name = `${host}/site:1`;
    await runImageCommand("one", "build-from-folder", join(dir, "site"), name, "--at", "/srv");
    await runImageCommand("one", "push", name);
    expect((await runImageCommand("two", "pull", name)).stdout).toMatch(
      /^localhost:\d+\/site:1\nsha256:[a-f\d]{64}\n$/,
    );
    expect((await runImageCommand("two", "ls")).stdout).toMatch(
      /^REPOSITORY +TAG +IMAGE ID .*\nlocalhost:\d+\/site +1 /,
    );
    await runImageCommand("two", "unpack", name, join(dir, "out"));
    expect(readFileSync(join(dir, "out/srv/index.html"), "utf8")).toHaveLength(14_000);
    await runImageCommand("two", "rm", name);
    expect((await runImageCommand("two", "ls", "--json")).stdout).toBe("");
  });

  it.skipIf(!findTool("skopeo"))(
    "skopeo pushes and pulls in every format that it supports",
    async () => {
      const name = `${host}/forms:1`;
      await runImageCommand("one", "build-from-folder", join(dir, "site"), name);
      await runImageCommand("one", "save", name, "--output", join(dir, "site.tar"));
      const skopeo = async (...args: string[]): Promise<Outcome> =>
        requireSuccess(await run("skopeo", args));
      const [source, push] = [
        `docker-archive:${join(dir, "site.tar")}`,
        ["copy", "--dest-tls-verify=false"],
      ];
      const forms = {
        docker: ["--format", "v2s2"],
        zstd: ["--format", "oci", "--dest-compress-format", "zstd"],
      };
      for (const [form, flags] of Object.entries(forms)) {
        const target = `${host}/forms:${form}`;
        await skopeo(...push, ...flags, source, `docker://${target}`);
        await runImageCommand("three", "pull", target);
        await runImageCommand("three", "unpack", target, join(dir, form));
        expect(readFileSync(join(dir, form, "index.html"), "utf8")).toHaveLength(14_000);
      }
      const copied = join(dir, "copied.tar");
      await skopeo(
        "copy",
        "--src-tls-verify=false",
        `docker://${host}/forms:docker`,
        `docker-archive:${copied}:copied:1`,
      );
      expect((await runImageCommand("four", "load", copied)).stdout).toBe(
        "Loaded image: copied:1\n",
      );
      const listed = await skopeo("list-tags", "--tls-verify=false", `docker://${host}/forms`);
      expect(JSON.parse(listed.stdout)).toMatchObject({ Tags: ["docker", "zstd"] });
    },
  );

  it.skipIf(!findTool("skopeo"))("unpacks skopeo's zstd:chunked", async () => {
    const name = "chunked";
    const folder = join(dir, name);
    const files = {
      small: Buffer.from(name),
      random: randomBytes(300_000),
      same: Buffer.alloc(300_000, "a"),
    };
    mkdirSync(folder);
    for (const [file, bytes] of Object.entries(files)) writeFileSync(join(folder, file), bytes);
    // skopeo 1.9 drops the padding of larger records, which changes the layer's digest.
    requireSuccess(await run("tar", ["-b1", "-cf", `${folder}.tar`, "-C", folder, "."]));
    const target = `${host}/${name}:1`;
    const copy = ["copy", "--dest-tls-verify=false", "--dest-compress-format=zstd:chunked"];
    requireSuccess(await run("skopeo", [...copy, `tarball:${folder}.tar`, `docker://${target}`]));
    await runImageCommand("five", "pull", target);
    const unpack = ["image", "unpack", target, `${folder}-out`, "--store", join(dir, "five")];
    requireSuccess(await run(process.execPath, [SAGONG, ...unpack]));
    for (const [file, bytes] of Object.entries(files))
      expect(readFileSync(join(`${folder}-out`, file)).equals(bytes)).toBe(true);
  });

  for (const builder of ["buildah", "podman"] as const) {
    it.skipIf(!findTool(builder))(`${builder} builds a Dockerfile for our store`, async () => {
      const own = join(dir, builder);
      const context = join(own, "Shop");
      mkdirSync(context, { recursive: true });
      const base = `${host}/${builder}:1`;
      await runImageCommand("one", "build-from-folder", join(dir, "site"), base, "--at", "/srv");
      await runImageCommand("one", "push", base);
      writeFileSync(
        join(context, "Dockerfile"),
        `FROM ${base} AS release\nARG VERSION\nCOPY Dockerfile /$VERSION\nFROM none.invalid/x AS other\n`,
      );
      // The builder keeps its own images and settings in this folder, too.
      writeFileSync(
        join(own, "storage.conf"),
        `[storage]\ndriver = "vfs"\ngraphroot = "${own}/graph"\nrunroot = "${own}/run"\n`,
      );
      writeFileSync(
        join(own, "registries.conf"),
        `[[registry]]\nlocation = "${host}"\ninsecure = true\n`,
      );
      const env = {
        CONTAINERS_STORAGE_CONF: join(own, "storage.conf"),
        CONTAINERS_REGISTRIES_CONF: join(own, "registries.conf"),
      };
      const build = (...words: string[]): Promise<Outcome> =>
        run(
          process.execPath,
          [SAGONG, "image", "build", "--builder", builder, "--store", join(dir, builder), ...words],
          { env },
        );
      const built = await build("--target", "release", "--build-arg", "VERSION=7", context);
      expect(built.stdout).toMatch(/^Built shop:latest, [a-f\d]{12}\n$/);
      expect(built.stderr).toContain("STEP ");
      await runImageCommand(builder, "unpack", "shop", join(own, "out"));
      expect(readdirSync(join(own, "out")).toSorted()).toEqual(["7", "srv"]);
    });
  }
});
