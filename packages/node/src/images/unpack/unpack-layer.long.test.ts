import { execFileSync } from "node:child_process";
import {
  chmodSync,
  chownSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { decodeFileName } from "../tar/file-name.ts";
import { type NewTarEntry, TAR_END, tarHeader, tarPadding } from "../tar/write-tar.ts";
import { UnpackBudget } from "./budget.ts";
import { type SkippedMetadata, unpackLayer, type Whiteouts } from "./unpack-layer.ts";

type File = NewTarEntry & { readonly text?: string };

const file = (name: string, text = name): File => ({ name, type: "file", text });
const folder = (name: string, mode = 0o755): File => ({ name, type: "directory", mode });
const symlink = (name: string, linkName: string): File => ({ name, type: "symlink", linkName });
const link = (name: string, linkName: string): File => ({ name, type: "link", linkName });

/** The user id of `nobody` on every Linux. */
const NOBODY = 65_534;

let dir = "";
let root = "";

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "sagong-unpack-"));
  root = join(dir, "root");
  mkdirSync(root);
  onTestFinished(() => rmSync(dir, { recursive: true }));
});

interface Options {
  whiteouts?: Whiteouts;
  bytes?: number;
  entries?: number;
  lower?: readonly string[];
  /** Default: `root`. */
  into?: string;
}

async function unpack(files: readonly File[], options: Options = {}): Promise<SkippedMetadata> {
  const { whiteouts = "apply", bytes = 1e6, entries = 1000, lower = [], into = root } = options;
  const archive = (async function* () {
    for (const { text = "", ...entry } of files) {
      yield tarHeader({ ...entry, size: entry.size ?? Buffer.byteLength(text) });
      yield Buffer.from(text);
      yield tarPadding(Buffer.byteLength(text));
    }
    yield TAR_END;
  })();
  return unpackLayer(archive, into, {
    budget: await UnpackBudget.of(root, { bytes, entries }),
    whiteouts,
    lower,
  });
}

const text = (path: string): string => readFileSync(join(root, path), "utf8");

describe("unpackLayer()", () => {
  it("creates files, folders and links with their modes and times", async () => {
    await unpack([
      { ...folder("d/", 0o1777), mtimeSeconds: 1000 },
      { ...file("d/a", "one"), mode: 0o640, mtimeSeconds: 2000 },
      link("hard", "d/a"),
      symlink("soft", "/d/a"),
    ]);
    expect(text("hard")).toBe("one");
    expect(lstatSync(join(root, "hard")).ino).toBe(lstatSync(join(root, "d/a")).ino);
    expect(readlinkSync(join(root, "soft"))).toBe("/d/a");
    expect(lstatSync(join(root, "d/a"))).toMatchObject({ mtimeMs: 2_000_000 });
    expect(lstatSync(join(root, "d/a")).mode & 0o7777).toBe(0o640);
    expect(lstatSync(join(root, "d"))).toMatchObject({ mtimeMs: 1_000_000 });
    expect(lstatSync(join(root, "d")).mode & 0o7777).toBe(0o1777);
  });

  it("applies whiteouts to lower layers, but not to the layer's own files", async () => {
    await unpack([folder("d/"), file("d/old"), file("gone"), folder("e/"), file("e/stays")]);
    await unpack([
      file("d/new"),
      file("d/.wh..wh..opq", ""),
      file(".wh.gone", ""),
      file("again"),
      file(".wh.again", ""),
    ]);
    expect(readdirSync(root).toSorted()).toEqual(["again", "d", "e"]);
    expect(readdirSync(join(root, "d"))).toEqual(["new"]);
    expect(text("e/stays")).toBe("e/stays");
  });

  it("resolves symlinks of lower layers only within the image", async () => {
    await unpack([
      folder("usr/"),
      folder("usr/lib/"),
      symlink("lib", "usr/lib"),
      symlink("abs", "/usr"),
      symlink("up", "/../../.."),
    ]);
    await unpack([file("lib/x"), file("abs/y"), file("up/z")]);
    expect(text("usr/lib/x")).toBe("lib/x");
    expect(text("usr/y")).toBe("abs/y");
    expect(text("z")).toBe("up/z");
    expect(readdirSync(dir)).toEqual(["root"]);
  });

  it("keeps symlinks that point above the root, but resolves them inside the root", async () => {
    mkdirSync(join(dir, "etc"));
    await unpack([symlink("d/up", "../../../../etc"), file("d/up/x"), link("hard", "d/up/x")]);
    expect(readlinkSync(join(root, "d/up"))).toBe("../../../../etc");
    expect([text("etc/x"), text("hard")]).toEqual(["d/up/x", "d/up/x"]);
    expect([readdirSync(join(dir, "etc")), readdirSync(dir).length]).toEqual([[], 2]);
  });

  it("removes the lower layers' files from a folder that the layer replaces", async () => {
    await unpack([folder("d/"), file("d/old"), folder("e/"), file("e/old")]);
    await unpack([file(".wh.d", ""), file("d/new"), file("e/new"), file(".wh.e", "")]);
    expect([readdirSync(join(root, "d")), readdirSync(join(root, "e"))]).toEqual([
      ["new"],
      ["new"],
    ]);
  });

  it("keeps names that are not UTF-8", async () => {
    const name = decodeFileName(Buffer.from("d/caf\xe9", "latin1"));
    await unpack([file(name, "1"), symlink("soft", name), link("hard", name)]);
    const [found] = readdirSync(join(root, "d"), { encoding: "buffer" });
    expect(found?.toString("latin1")).toBe("caf\xe9");
    expect([text("hard"), text("soft")]).toEqual(["1", "1"]);
    await unpack([file(decodeFileName(Buffer.from("d/.wh.caf\xe9", "latin1")), "")]);
    expect(readdirSync(join(root, "d"))).toEqual([]);
  });

  it("replaces a link with a file, and never writes to the link's target", async () => {
    writeFileSync(join(dir, "outside"), "safe");
    symlinkSync(join(dir, "outside"), join(root, "a"));
    await unpack([file("a", "new")]);
    expect(text("a")).toBe("new");
    expect(readFileSync(join(dir, "outside"), "utf8")).toBe("safe");
  });

  it.each([
    ["a path that leaves the root", [file("../evil")], '"../evil": it leads out of the image'],
    ["a path that leaves the root indirectly", [file("a/../../evil")], "it leads out of the image"],
    [
      "a hard link that points outside the root",
      [link("a", "../outside")],
      '"../outside": it leads out of the image',
    ],
    [
      "a hard link to a missing file",
      [link("a", "b")],
      'a link to "b", which is no file of the image',
    ],
    ["a whiteout of the parent folder", [file("d/.wh...", "")], "it removes no file"],
    ["a symlink loop", [symlink("a", "b"), symlink("b", "a"), file("a/x")], "lead in a circle"],
    ["a path that has a file as its parent", [file("a"), file("a/b")], '"a" is no folder'],
  ])("rejects %s", async (_, files, reason) => {
    writeFileSync(join(dir, "outside"), "safe");
    await expect(unpack(files)).rejects.toThrow(reason);
    expect(readdirSync(dir).toSorted()).toEqual(["outside", "root"]);
  });

  it("resolves an absolute path from the image's root", async () => {
    await unpack([file("/etc/sagong-test")]);
    expect(text("etc/sagong-test")).toBe("/etc/sagong-test");
    expect(existsSync("/etc/sagong-test")).toBe(false);
  });

  it("stops a decompression bomb before it is written", async () => {
    const bomb = { ...file("bomb", ""), size: 5e9 };
    await expect(unpack([bomb], { bytes: 1e6 })).rejects.toThrow(
      "larger than the 1000000 bytes that there is room for",
    );
    expect(readdirSync(root)).toEqual([]);
    const many = Array.from({ length: 20 }, (_, at) => file(`f${at}`));
    await expect(unpack(many, { entries: 10 })).rejects.toThrow("more than 10 files");
  });

  it.runIf(process.getuid?.() === 0)(
    "writes overlayfs whiteouts, and keeps owners (root)",
    async () => {
      await unpack(
        [
          folder("d/"),
          file("d/.wh.gone", ""),
          { ...file("a"), uid: 12, gid: 34, mode: 0o4755 },
          { name: "pipe", type: "fifo", mode: 0o600 },
        ],
        {
          whiteouts: "overlay",
        },
      );
      const mark = lstatSync(join(root, "d/gone"));
      expect([mark.isCharacterDevice(), mark.rdev]).toEqual([true, 0]);
      expect(lstatSync(join(root, "a"))).toMatchObject({ uid: 12, gid: 34 });
      expect(lstatSync(join(root, "a")).mode & 0o7777).toBe(0o4755);
      expect(lstatSync(join(root, "pipe")).isFIFO()).toBe(true);
    },
  );

  it.runIf(process.getuid?.() === 0)(
    "hides lower files from overlayfs, but not the layer's own files (root)",
    async () => {
      const whiteouts = "overlay";
      const removed = ["x", "d", "e", "gone", "caf\udce9"].map((name) => file(`.wh.${name}`, ""));
      const later = { name: "pipe", type: "fifo" } as const;
      await unpack([...removed, file("x"), file("d/new"), later, file("pipe", "1")], { whiteouts });
      expect([text("x"), text("pipe")]).toEqual(["x", "1"]);
      const isMark = (name: string | Buffer): boolean => lstatSync(name).isCharacterDevice();
      expect(["gone", "e", "d", "x"].map((name) => isMark(join(root, name)))).toEqual([
        true,
        true,
        false,
        false,
      ]);
      expect(isMark(Buffer.from(`${root}/caf\xe9`, "latin1"))).toBe(true);
      const opaque = execFileSync("getfattr", ["-m", "-", "--only-values", join(root, "d")]);
      expect(opaque.toString()).toBe("y");
    },
  );

  it.runIf(process.getuid?.() === 0)(
    "copies the attributes of a folder without a tar entry from the lower layers (root)",
    async () => {
      const [lowest, upper] = [join(dir, "lowest"), join(dir, "upper")];
      for (const one of [lowest, upper]) mkdirSync(one);
      await unpack(
        [{ ...folder("./", 0o711) }, { ...folder("tmp/", 0o1777), uid: 5, mtimeSeconds: 9 }],
        { into: lowest },
      );
      await unpack([file("other")], { lower: [lowest] });
      const lower = [root, lowest];
      await unpack([file("tmp/a"), file(".wh.gone", ""), file("gone/a")], { into: upper, lower });
      expect(lstatSync(join(upper, "tmp"))).toMatchObject({ uid: 5, mtimeMs: 9000 });
      const modes = [".", "tmp", "gone"].map((name) => lstatSync(join(upper, name)).mode & 0o7777);
      expect(modes).toEqual([0o711, 0o1777, 0o755]);
    },
  );

  it.runIf(process.getuid?.() === 0)(
    "writes nothing through a folder that has become a symlink (root)",
    async () => {
      mkdirSync(join(dir, "outside"));
      const device = { name: "d/pipe", type: "fifo" } as const;
      const marked = { ...file("d/a"), xattrs: new Map([["user.x", Buffer.from("1")]]) };
      await unpack(
        [folder("d/"), device, marked, file("d/.wh.x", ""), symlink("d", join(dir, "outside"))],
        { whiteouts: "overlay" },
      );
      expect(readdirSync(join(dir, "outside"))).toEqual([]);
    },
  );

  it.runIf(process.getuid?.() === 0)("makes a non-root user the owner of all files", async () => {
    chmodSync(dir, 0o755);
    chownSync(root, NOBODY, NOBODY);
    process.setegid?.(NOBODY);
    process.seteuid?.(NOBODY);
    try {
      const files = [
        { ...folder("d/", 0o555), uid: 5 },
        { ...file("d/a", "x"), uid: 0, mode: 0o4755 },
      ];
      expect(await unpack(files)).toMatchObject({ owners: 2 });
      await unpack([file("d/b")]);
    } finally {
      process.seteuid?.(0);
      process.setegid?.(0);
    }
    expect(readdirSync(join(root, "d")).toSorted()).toEqual(["a", "b"]);
    expect(lstatSync(join(root, "d/a"))).toMatchObject({ uid: NOBODY });
    // With setuid or setgid bits, anybody could run the program as that user.
    expect(lstatSync(join(root, "d/a")).mode & 0o7777).toBe(0o755);
  });
});
