import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { open } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { mayMount, unmountBelow } from "../../runtime/mounts.ts";
import { bindSubPath } from "./sub-path.ts";

let dir: string;
let root: string;
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-sub-path-"));
  root = join(dir, "volume");
  mkdirSync(join(root, "deep/er"), { recursive: true });
  mkdirSync(join(dir, "outside"));
  writeFileSync(join(root, "deep/er/file"), "inside");
  symlinkSync("deep/er", join(root, "within"));
  symlinkSync(join(dir, "outside"), join(root, "out"));
});
afterAll(async () => {
  await unmountBelow(dir);
  rmSync(dir, { recursive: true, force: true });
});

describe.skipIf(!mayMount())("bindSubPath()", () => {
  it.each(["deep/er", "within"])(
    "mounts %s, and mounts it again for the next container",
    async (path) => {
      const place = join(dir, "place", path);
      for (const _ of [1, 2]) await bindSubPath({ root, path: join(root, path) }, place);
      expect(readFileSync(join(place, "file"), "utf8")).toBe("inside");
    },
  );

  it("replaces the mount of the previous container while it is still in use", async () => {
    const place = await bindSubPath({ root, path: join(root, "deep") }, join(dir, "place/busy"));
    await using _held = await open(join(place, "er/file"));
    await bindSubPath({ root, path: join(root, "deep/er") }, place);
    expect(readFileSync(join(place, "file"), "utf8")).toBe("inside");
  });

  it("mounts a single file", async () => {
    const place = join(dir, "place/file");
    await bindSubPath({ root, path: join(root, "deep/er/file") }, place);
    expect(readFileSync(place, "utf8")).toBe("inside");
  });

  it("rejects symlinks that leave the volume (CVE-2017-1002101, CVE-2021-25741)", async () => {
    const place = join(dir, "place/out");
    const bound = bindSubPath({ root, path: join(root, "out") }, place);
    await expect(bound).rejects.toThrow("leaves its volume");
    expect(existsSync(place)).toBe(false);
  });
});
