import { execFileSync } from "node:child_process";
import {
  chmodSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { IS_LINUX } from "@sagong/base/real";
import { describe, expect, it, onTestFinished } from "vitest";
import { readTar, type TarEntry } from "./read-tar.ts";
import { type NewTarEntry, TAR_END, tarHeader, tarPadding } from "./write-tar.ts";

interface ReadEntry extends TarEntry {
  readonly text: string;
}

async function read(bytes: Uint8Array, chunkBytes = bytes.length): Promise<ReadEntry[]> {
  const chunks = (async function* () {
    for (let at = 0; at < bytes.length; at += chunkBytes) yield bytes.subarray(at, at + chunkBytes);
  })();
  const found: ReadEntry[] = [];
  for await (const { entry, content } of readTar(chunks)) {
    const parts: Uint8Array[] = [];
    for await (const part of content) parts.push(part);
    found.push({ ...entry, text: Buffer.concat(parts).toString() });
  }
  return found;
}

function archive(...files: (NewTarEntry & { readonly text?: string })[]): Buffer {
  return Buffer.concat([
    ...files.flatMap(({ text = "", ...entry }) => [
      tarHeader({ ...entry, size: entry.size ?? Buffer.byteLength(text) }),
      Buffer.from(text),
      tarPadding(Buffer.byteLength(text)),
    ]),
    TAR_END,
  ]);
}

/** Builds an extended header of the type `flag` with these records. */
function extendedHeader(flag: string, ...records: string[]): Buffer {
  const text = records.map((one) => `${String(one.length + 9).padStart(7, "0")} ${one}\n`).join("");
  const header = tarHeader({ name: "h", type: "file", size: text.length });
  return Buffer.concat([withFlag(header, flag), Buffer.from(text), tarPadding(text.length)]);
}

function withFlag(header: Buffer, flag: string): Buffer {
  header.write(flag, 156);
  const sum = header.fill(" ", 148, 156).reduce((total, byte) => total + byte, 0);
  header.write(sum.toString(8).padStart(7, "0"), 148);
  return header;
}

describe("readTar()", () => {
  it("uses only the last of several extended headers, as Go and GNU tar do", async () => {
    const headers = [extendedHeader("x", "path=b"), extendedHeader("x", "uid=7")];
    const bytes = Buffer.concat([...headers, archive({ name: "a", type: "file" })]);
    expect(await read(bytes)).toMatchObject([{ name: "a", uid: 7 }]);
  });

  it.each(["\x00001750\0", "\0\0 1750 ", "1750\0 7\0"])(
    "reads the padded number %j as Go does",
    async (field) => {
      const header = tarHeader({ name: "a", type: "file" });
      header.write(field, 108);
      expect(await read(withFlag(header, "0"))).toMatchObject([{ uid: 1000 }]);
    },
  );

  const large = extendedHeader("x", `a=${"b".repeat(600_000)}`);

  it("reads a file whose name ends with a slash as a file, as Go does", async () => {
    const bytes = archive({ name: "a/", type: "file", text: "one" }, { name: "b", type: "file" });
    expect(await read(bytes)).toMatchObject([{ type: "file", text: "one" }, { name: "b" }]);
  });

  it("reads a slash-terminated name without a type as an empty folder, as Go does", async () => {
    const folder = withFlag(tarHeader({ name: "a/", type: "file", size: 3 }), "\0");
    const bytes = Buffer.concat([folder, archive({ name: "b", type: "file" })]);
    expect(await read(bytes)).toMatchObject([{ type: "directory", size: 0 }, { name: "b" }]);
  });

  it.each([
    ["a size that is not decimal", [extendedHeader("x", "size=0x10")], 'size is "0x10"'],
    ["an id with a fraction", [extendedHeader("x", "gid=1.5")], 'gid is "1.5"'],
    [
      "an id of more than 32 bits",
      [extendedHeader("x", "uid=4294967296")],
      "expected at most 4294967295",
    ],
    ["a name with a zero byte", [extendedHeader("x", "path=a\0b")], "path contains a zero byte"],
    ["several headers that are too large together", [large, large], "bytes describe one entry"],
    [
      "many global records",
      Array.from({ length: 101 }, (_, i) => extendedHeader("g", `${i}=a`)),
      "more than 100 global",
    ],
    [
      "a header without its entry",
      [extendedHeader("x", "path=a"), TAR_END],
      "ends before the entry",
    ],
  ])("rejects %s", async (_, headers, error) => {
    await expect(
      read(Buffer.concat([...headers, archive({ name: "a", type: "file" })])),
    ).rejects.toThrow(error);
  });

  // The options are those of GNU tar, which macOS lacks.
  it.runIf(IS_LINUX).each(["gnu", "posix", "ustar"])(
    "reads archives that tar writes in the format %s, in chunks of any size",
    async (format) => {
      const dir = mkdtempSync(join(tmpdir(), "sagong-tar-"));
      onTestFinished(() => rmSync(dir, { recursive: true }));
      const long = format === "ustar" ? "d".repeat(60) : `d${"é".repeat(120)}`;
      mkdirSync(join(dir, long));
      writeFileSync(join(dir, long, "file-with-a-name"), "hello");
      chmodSync(join(dir, long, "file-with-a-name"), 0o4755);
      linkSync(join(dir, long, "file-with-a-name"), join(dir, "z-link"));
      symlinkSync("/etc/passwd", join(dir, "y-symlink"));
      const bytes = execFileSync("tar", [
        `--format=${format}`,
        "--sort=name",
        "--owner=7",
        "--group=8",
        "--numeric-owner",
        "-C",
        dir,
        "-cf",
        "-",
        ".",
      ]);
      for (const chunkBytes of [7, 512, bytes.length]) {
        expect(await read(bytes, chunkBytes)).toMatchObject([
          { name: "./", type: "directory", uid: 7, gid: 8 },
          { name: `./${long}/`, type: "directory" },
          { name: `./${long}/file-with-a-name`, type: "file", mode: 0o4755, text: "hello" },
          { name: "./y-symlink", type: "symlink", linkName: "/etc/passwd" },
          { name: "./z-link", type: "link", linkName: `./${long}/file-with-a-name` },
        ]);
      }
    },
  );

  it("round-trips its own headers, with binary attributes and large IDs", async () => {
    const value = Uint8Array.of(0, 0xff, 0x0a, 0x80);
    const name = `${"long/".repeat(40)}ü`;
    const entry = {
      name,
      type: "file",
      uid: 3_000_000,
      gid: 5,
      mode: 0o640,
      mtimeSeconds: 99,
    } as const;
    const [found] = await read(
      archive({ ...entry, xattrs: new Map([["security.capability", value]]), text: "x" }),
    );
    expect(found).toMatchObject({ ...entry, text: "x" });
    expect(Buffer.from(found?.xattrs.get("security.capability") ?? [])).toEqual(Buffer.from(value));
  });

  it("writes archives that the tar program can read", () => {
    const bytes = archive(
      { name: `${"n".repeat(150)}`, type: "file", text: "abc" },
      { name: "d/", type: "directory" },
    );
    const listed = execFileSync("tar", ["-tf", "-"], { input: bytes }).toString();
    expect(listed).toBe(`${"n".repeat(150)}\nd/\n`);
  });

  it("rejects corrupt archives, with the reason", async () => {
    const whole = archive({ name: "a", type: "file", text: "0123456789" });
    await expect(read(whole.subarray(0, 515))).rejects.toThrow(
      'it ends 7 bytes before the end of "a"',
    );
    await expect(read(whole.subarray(0, 100))).rejects.toThrow("ends in the middle of a header");
    const wrong = Buffer.from(whole);
    wrong[0] = 0x62;
    await expect(read(wrong)).rejects.toThrow("a header's checksum is wrong");
  });

  it("does not buffer names longer than 1 MiB", async () => {
    const bytes = tarHeader({ name: "x", type: "file", size: 2 ** 30 });
    bytes.write("x", 156); // Turn it into an extended header and correct the checksum.
    bytes.write(" ".repeat(8), 148);
    const sum = bytes.reduce((total, byte) => total + byte, 0);
    bytes.write(`${sum.toString(8).padStart(6, "0")}\0 `, 148);
    await expect(read(bytes)).rejects.toThrow(
      "1073741824 bytes describe one entry, expected at most 1048576",
    );
  });
});
