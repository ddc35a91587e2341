import { mkdir, mkdtemp, readdir, realpath, rename, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { quoteIfNeeded } from "@sagong/base";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { useWalDir } from "./wal-dir.ts";

let root: string;
let usual: string;
let wanted: string;
beforeEach(async () => {
  root = await realpath(await mkdtemp(join(tmpdir(), "sagong-wal-")));
  usual = join(root, "data", "member", "log");
  wanted = join(root, "fast disk", "wal");
});
afterEach(() => rm(root, { recursive: true }));

describe("useWalDir()", () => {
  it("links the default WAL path to the configured folder on every start", async () => {
    for (const isKnown of [false, true]) await useWalDir({ usual, wanted, isKnown });
    await writeFile(join(usual, "0001"), "entries");
    expect(await readdir(wanted)).toEqual(["0001"]);
  });

  it("refuses a folder for a new member if another member already uses it", async () => {
    await useWalDir({ usual, wanted, isKnown: false });
    await writeFile(join(usual, "0001"), "entries");
    const other = join(root, "other", "log");
    await expect(useWalDir({ usual: other, wanted, isKnown: false })).rejects.toThrow(
      "it holds files, expected an empty folder for a new member",
    );
  });

  it("explains how to move an existing log, and accepts it after the move", async () => {
    await mkdir(usual, { recursive: true });
    await writeFile(join(usual, "0001"), "entries");
    await expect(useWalDir({ usual, wanted, isKnown: true })).rejects.toThrow(
      `the log is in ${usual}; stop the member, move that folder there (mv ${quoteIfNeeded(usual)} '${wanted}')`,
    );
    await mkdir(join(root, "fast disk"));
    await rename(usual, wanted);
    await useWalDir({ usual, wanted, isKnown: true });
    expect(await readdir(usual)).toEqual(["0001"]);
  });
});
