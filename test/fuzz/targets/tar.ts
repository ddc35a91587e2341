/** Tar archives of images and backups. Long runs compare the entries with GNU tar. */
import {
  encodeFileName,
  ImageError,
  readTar,
  TAR_BLOCK,
  TAR_END,
  type TarEntry,
  tarHeader,
  tarPadding,
} from "@sagong/node/images";
import type { Dice } from "../dice.ts";
import { mutate, overwrite } from "../mutate.ts";
import { compareWith } from "../programs.ts";
import { expectSame, CheckFailure, type Target, tryParseAsync } from "../target.ts";

type Item = TarEntry & { readonly content: Buffer };

const NAMES = ["a", "a/b", "../c", "/d", "é漢", "caf\udce9", "x/".repeat(70) + "y", "a b=c"];
const RECORDS = [
  "path=p",
  "path=",
  "linkpath=l",
  "size=3",
  "size=0x10",
  "size=1e1",
  "size=",
  "uid=7",
  "uid=-1",
  "gid=1.5",

  "mtime=1.5",
  "mtime=-1",
  "comment=c",
  "SCHILY.xattr.user.a=\0",
  "GNU.sparse.major=1",
  "path=a\0b",
];
/** Offsets of the mode, owner, size, time, type, magic and prefix in a header. */
const FIELDS = [0, 100, 108, 124, 133, 134, 136, 156, 156, 257, 263, 329, 345];

export const target: Target = {
  makeCase(dice) {
    const items = dice.list(1, 4, () => item(dice));
    const parts = items.flatMap((one) => [tarHeader(one), one.content, tarPadding(one.size)]);
    const valid = Buffer.concat([...parts, TAR_END]);
    if (dice.oneIn(3))
      parts.splice(
        3 * dice.below(items.length),
        0,
        ...dice.list(1, 2, () => randomExtendedHeader(dice)),
      );
    const bytes = Buffer.concat([...parts, TAR_END]);
    return {
      input: dice.oneIn(3) ? mutate(dice, bytes) : damageHeaders(dice, bytes),
      async check(input, cuts) {
        const ours = await read([input]);
        expectSame("depends on chunk borders", await read(cuts.chunks(input)), ours);
        if (input.equals(valid)) expectSame("does not read what it wrote", ours, items);
        for (const one of ours ?? []) {
          const isValid = [one.uid, one.gid, one.major, one.minor].every(
            (id) => Number.isInteger(id) && id >= -1 && id < 2 ** 32,
          );
          if (!isValid) throw new CheckFailure("returns an id that chown refuses", one);
          if (`${one.name}${one.linkName}`.includes("\0"))
            throw new CheckFailure("returns a name with a zero byte", one);
        }
        return ours !== undefined;
      },
    };
  },
  comparedEvery: 20,
  compare: compareWith("tar", async (input, run) => {
    const ours = await read([input]);
    if (!ours || isAmbiguous(input)) return;
    // GNU tar treats a file as a folder if its name ends with a slash. We follow Go.
    if (ours.some(({ name }) => name.endsWith("/"))) return;
    const { isOk, output } = run(
      [
        "--list",
        "--verbose",
        "--numeric-owner",
        "--absolute-names",
        "--quoting-style=c",
        "--file=a",
      ],
      { a: input },
    );
    if (!isOk) return;
    const lines = output.matchAll(/^(.)\S+ (\d+\/\d+) +([\d,]+) [^"]*"((?:[^"\\]|\\.)*)"/gm);
    const theirs = Array.from(lines, ([, type = "", owner, size, name = ""]) => [
      unquote(name),
      owner,
      "-C".includes(type) ? Number(size) : 0,
    ]);
    const own = ours.map(({ name, uid, gid, size }) => [
      encodeFileName(name).toString("latin1"),
      `${uid}/${gid}`,
      size,
    ]);
    // Like Go, we ignore a long name that is empty.
    if (theirs.some(([name]) => name === "")) return;
    expectSame("reads other entries than GNU tar", own, theirs);
  }),
};

function read(chunks: readonly Buffer[]): Promise<Item[] | undefined> {
  async function* source(): AsyncGenerator<Buffer> {
    yield* chunks;
  }
  const all = async (): Promise<Item[]> => {
    const items: Item[] = [];
    for await (const { entry, content } of readTar(source())) {
      const parts: Uint8Array[] = [];
      for await (const part of content) parts.push(part);
      items.push({ ...entry, content: Buffer.concat(parts) });
    }
    return items;
  };
  return tryParseAsync(ImageError, all());
}

/**
 * Whether readers disagree about the archive: it has a global header, a long name together with an
 * extended header, a long name that continues in its padding, a size for an entry that is no file,
 * or a number after padding that only Go skips.
 */
function isAmbiguous(archive: Buffer): boolean {
  let flags = "";
  let hasSizeRecord = false;
  for (let at = 0; at < archive.length; at += TAR_BLOCK) {
    const header = archive.toString("latin1", at, at + TAR_BLOCK);
    const sum = checksumOf(archive.subarray(at, at + TAR_BLOCK));
    if (octal(header.slice(148, 156)) !== sum) continue;
    // GNU tar skips one zero byte and then spaces. It reads 0 if a further zero byte follows.
    const numbers = [header.slice(108, 116), header.slice(116, 124), header.slice(124, 136)];
    if (numbers.some((field) => /^[\0\s]+\0[\0 ]*[0-7]/.test(field))) return true;
    const isFile = /[^1-6]/.test(header.charAt(156));
    const size = octal(header.slice(124, 136));
    if (!isFile && (size !== 0 || hasSizeRecord)) return true;
    const content = archive.subarray(at + TAR_BLOCK, at + TAR_BLOCK + size);
    hasSizeRecord = header.charAt(156) === "x" && content.includes(" size=");
    const isLongName = /[LK]/.test(header.charAt(156));
    if (isLongName && archive.indexOf(0, at + TAR_BLOCK) > at + TAR_BLOCK + size) return true;
    flags += header.charAt(156);
  }
  return /g|LK?x|xK?L/.test(flags);
}

function octal(field: string): number {
  return Number.parseInt(field.replace(/^[\0 ]+/, "0"), 8);
}

function item(dice: Dice): Item {
  const type = dice.pick([
    "file",
    "file",
    "file",
    "link",
    "symlink",
    "directory",
    "fifo",
    "character-device",
  ] as const);
  const content = dice.bytes(type === "file" ? dice.size(1_100) : 0);
  return {
    name: dice.pick(NAMES),
    type,
    linkName: type.endsWith("link") ? dice.pick(NAMES) : "",
    mode: dice.below(0o10000),
    uid: dice.pick([0, 1_000, 2 ** 31]),
    gid: dice.below(3),
    mtimeSeconds: dice.below(2 ** 32),
    size: content.length,
    major: dice.below(3),
    minor: dice.below(3),
    xattrs: new Map(
      dice.list(0, Number(dice.oneIn(4)), () => ["user.a", new Uint8Array(dice.bytes(9))]),
    ),
    content,
  };
}

/** Generates a POSIX extended header or a GNU long name. */
function randomExtendedHeader(dice: Dice): Buffer {
  const flag = dice.pick("xxgLK".split(""));
  const record = (text: string): string => `${text.length + (text.length < 7 ? 3 : 4)} ${text}\n`;
  const text = "LK".includes(flag)
    ? `${dice.pick(NAMES)}\0`
    : dice.list(1, 3, () => record(dice.pick(RECORDS))).join("");
  const content = dice.oneIn(3) ? mutate(dice, text) : Buffer.from(text);
  const header = tarHeader({ name: "h", type: "file", size: content.length });
  header.write(flag, 156);
  return Buffer.concat([withChecksum(header), content, tarPadding(content.length)]);
}

/** Changes fields of headers and corrects the checksums, so that the reader looks at the fields. */
function damageHeaders(dice: Dice, bytes: Buffer): Buffer {
  for (let at = 0; at < bytes.length; at += TAR_BLOCK) {
    const header = bytes.subarray(at, at + TAR_BLOCK);
    if (header.toString("latin1", 257, 262) !== "ustar" || !dice.oneIn(4)) continue;
    if (dice.oneIn(2)) overwrite(dice, header, dice.pick(FIELDS));
    else header.write(dice.pick("01257/ xgLS".split("")), dice.pick(FIELDS));
    withChecksum(header);
  }
  return bytes;
}

/** The checksum's own eight bytes count as spaces. */
function checksumOf(header: Buffer): number {
  return header.reduce((total, byte, at) => total + (at >= 148 && at < 156 ? 0x20 : byte), 0);
}

function withChecksum(header: Buffer): Buffer {
  header.write(`${checksumOf(header).toString(8).padStart(6, "0")}\0 `, 148, "latin1");
  return header;
}

function unquote(text: string): string {
  const letters = "abtnvfr";
  return text.replaceAll(/\\([0-7]{3}|.)/g, (_all, code: string) => {
    if (code.length === 3) return String.fromCharCode(Number.parseInt(code, 8));
    return letters.includes(code) ? String.fromCharCode(7 + letters.indexOf(code)) : code;
  });
}
