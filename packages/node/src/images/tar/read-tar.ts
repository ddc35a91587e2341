/**
 * Reads tar archives as a stream: POSIX (ustar, pax) and GNU's long names. Headers that describe
 * other entries are limited to 1 MiB, and extended attributes stay binary. The existing libraries
 * have no such limit and read attributes as text.
 */
import { ImageError } from "../image-error.ts";
import { ByteSource } from "./byte-source.ts";
import { decodeFileName } from "./file-name.ts";

export type TarEntryType =
  | "file"
  | "link"
  | "symlink"
  | "character-device"
  | "block-device"
  | "directory"
  | "fifo";

export interface TarEntry {
  /** The name as stored in the archive. It is not validated and may point anywhere. */
  readonly name: string;
  readonly type: TarEntryType;
  readonly linkName: string;
  /** Permission bits: the twelve bits of chmod. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly mtimeSeconds: number;
  readonly size: number;
  readonly major: number;
  readonly minor: number;
  readonly xattrs: ReadonlyMap<string, Uint8Array>;
}

export interface TarItem {
  readonly entry: TarEntry;
  /** Must be read or skipped before the next entry is requested. */
  readonly content: AsyncIterable<Uint8Array>;
}

export const TAR_BLOCK = 512;
/** Same limit as in Go's archive/tar. */
const DESCRIPTION_BYTES_MAX = 1024 * 1024;
/** Maximum number of records that apply to all entries. `git archive` writes one. */
const GLOBAL_RECORDS_MAX = 100;
const ID_MAX = 2 ** 32 - 1;
const XATTR = "SCHILY.xattr.";

const TYPES: Readonly<Record<string, TarEntryType>> = {
  "0": "file",
  "\0": "file",
  "7": "file",
  "1": "link",
  "2": "symlink",
  "3": "character-device",
  "4": "block-device",
  "5": "directory",
  "6": "fifo",
};

type Records = ReadonlyMap<string, Uint8Array>;

export async function* readTar(
  archive: AsyncIterable<Uint8Array>,
): AsyncGenerator<TarItem, void, undefined> {
  const source = new ByteSource(archive);
  const global = new Map<string, Uint8Array>();
  let own = new Map<string, Uint8Array>();
  const longNames = new Map<string, Uint8Array>();
  const described = { globalBytes: 0, ownBytes: 0 };
  try {
    for (;;) {
      const block = await source.read(TAR_BLOCK);
      // Some programs omit the two empty blocks at the end.
      if (block.length % TAR_BLOCK !== 0) throw damagedError("it ends in the middle of a header");
      if (block.every((byte) => byte === 0)) {
        if (own.size + longNames.size > 0)
          throw damagedError("it ends before the entry of an extended header");
        break;
      }
      verifyChecksum(block);
      const type = String.fromCharCode(block[156] ?? 0);
      const size = numberAt(block, 124, 12);
      if ("xgLK".includes(type)) {
        const total = type === "g" ? (described.globalBytes += size) : (described.ownBytes += size);
        const text = await readExtendedHeader(source, size, total);
        // Only the last extended header counts, as in Go and GNU tar.
        if (type === "x") own = paxRecords(text);
        else if (type === "g") for (const [key, value] of paxRecords(text)) global.set(key, value);
        else longNames.set(type === "L" ? "path" : "linkpath", untilZero(text));
        if (global.size > GLOBAL_RECORDS_MAX)
          throw damagedError(`it has more than ${GLOBAL_RECORDS_MAX} global records`);
        continue;
      }
      const entry = entryOf(block, type, new Map([...global, ...own, ...longNames]));
      own = new Map();
      longNames.clear();
      described.ownBytes = 0;
      const content = contentOf(source, entry);
      yield { entry, content };
      // Skip the content that the reader left, and the padding after it.
      for await (const _ of content);
      await source.read((TAR_BLOCK - (entry.size % TAR_BLOCK)) % TAR_BLOCK);
    }
    // Read the rest, because the digest covers the whole stream.
    for await (const _ of source.readChunks(Infinity));
  } finally {
    await source.close();
  }
}

/**
 * Returns an iterable over an entry's content. The caller reads from it first, and any unread rest
 * is skipped afterwards. Leaving a `for await` early must therefore not end the iterable.
 */
function contentOf(source: ByteSource, { size, name }: TarEntry): AsyncIterable<Uint8Array> {
  let left = size;
  const next = async (): Promise<IteratorResult<Uint8Array, undefined>> => {
    if (left === 0) return { done: true, value: undefined };
    for await (const value of source.readChunks(Math.min(left, CHUNK_BYTES))) {
      left -= value.length;
      return { done: false, value };
    }
    throw damagedError(`it ends ${left} bytes before the end of ${JSON.stringify(name)}`);
  };
  return { [Symbol.asyncIterator]: () => ({ next }) };
}

const CHUNK_BYTES = 1024 * 1024;

/** `total` includes the earlier headers that describe the same entry. */
async function readExtendedHeader(
  source: ByteSource,
  size: number,
  total: number,
): Promise<Uint8Array> {
  if (size < 0) throw damagedError(`an extended header has ${size} bytes`);
  if (total > DESCRIPTION_BYTES_MAX) {
    throw new ImageError(
      "refused",
      `Cannot read the archive: ${total} bytes describe one entry, expected at most ${DESCRIPTION_BYTES_MAX}`,
    );
  }
  const padded = Math.ceil(size / TAR_BLOCK) * TAR_BLOCK;
  const bytes = await source.read(padded);
  if (bytes.length < padded) throw damagedError("it ends in the middle of a name");
  return Uint8Array.from(bytes.subarray(0, size));
}

function entryOf(block: Uint8Array, flag: string, records: Records): TarEntry {
  const text = (key: string): string | undefined => {
    const value = records.get(key);
    return value && decodeText(value);
  };
  const number = (key: string, other: number): number => {
    const value = text(key);
    if (value === undefined) return other;
    if ((key === "mtime" ? /^-?\d{1,19}(?:\.\d*)?$/ : /^-?\d{1,19}$/).test(value))
      return Number(value);
    throw damagedError(`${key} is ${JSON.stringify(value)}, expected a number`);
  };
  // The header also contains a long name, possibly cut in the middle of a character.
  const fileName = (key: string): string => {
    const bytes = records.get(key) ?? new Uint8Array();
    if (bytes.includes(0)) throw damagedError(`${key} contains a zero byte`);
    return decodeFileName(bytes);
  };
  const name = fileName("path") || nameAt(block);
  // Before POSIX, only a slash at the end of the name marked a folder.
  const type = flag === "\0" && name.endsWith("/") ? "directory" : TYPES[flag];
  if (!type || [...records.keys()].some((key) => key.startsWith("GNU.sparse."))) {
    throw new ImageError(
      "unsupported",
      `Cannot read ${JSON.stringify(name)} of the archive: it is of type ${JSON.stringify(flag)}${type ? " and sparse" : ""}, which we do not have`,
    );
  }
  const size = number("size", numberAt(block, 124, 12));
  if (!Number.isSafeInteger(size) || size < 0) throw damagedError(`an entry has ${size} bytes`);
  return {
    name,
    type,
    linkName: fileName("linkpath") || fileNameAt(block, 157, 100),
    mode: numberAt(block, 100, 8) & 0o7777,
    uid: checkedId("uid", number("uid", numberAt(block, 108, 8))),
    gid: checkedId("gid", number("gid", numberAt(block, 116, 8))),
    mtimeSeconds: number("mtime", numberAt(block, 136, 12)),
    // Only files have content. Old programs give links the size of their target.
    size: type === "file" ? size : 0,
    major: checkedId("major", numberAt(block, 329, 8)),
    minor: checkedId("minor", numberAt(block, 337, 8)),
    xattrs: new Map(
      [...records]
        .filter(([key]) => key.startsWith(XATTR))
        .map(([key, value]) => [key.slice(XATTR.length), value]),
    ),
  };
}

/** Turns a negative id into -1, which tells chown to change nothing. */
function checkedId(key: string, id: number): number {
  if (id > ID_MAX) throw damagedError(`${key} is ${id}, expected at most ${ID_MAX}`);
  return Math.max(id, -1);
}

/** Returns the name from the header. POSIX headers store the parent folders in a separate field. */
function nameAt(block: Uint8Array): string {
  const isPosix = textAt(block, 257, 6) === "ustar" && block[263] === 0x30;
  const prefix = isPosix ? fileNameAt(block, 345, 155) : "";
  const name = fileNameAt(block, 0, 100);
  return prefix ? `${prefix}/${name}` : name;
}

/**
 * Parses records of the form `LENGTH KEY=VALUE\n`. The length includes its own digits (POSIX pax,
 * extended header).
 */
function paxRecords(bytes: Uint8Array): Map<string, Uint8Array> {
  const records = new Map<string, Uint8Array>();
  for (let at = 0; at < bytes.length;) {
    const space = bytes.indexOf(0x20, at);
    const length = Number(decodeText(bytes.subarray(at, Math.max(space, at))));
    const equals = bytes.indexOf(0x3d, space);
    const end = at + length;
    if (
      space < 0 ||
      !Number.isInteger(length) ||
      equals < 0 ||
      equals >= end ||
      bytes[end - 1] !== 0x0a
    ) {
      throw damagedError("an extended header is none");
    }
    records.set(decodeText(bytes.subarray(space + 1, equals)), bytes.subarray(equals + 1, end - 1));
    at = end;
  }
  return records;
}

/** Verifies the checksum: the sum of all bytes, with the checksum's own eight bytes counted as spaces. */
function verifyChecksum(block: Uint8Array): void {
  let sum = 8 * 0x20;
  for (const [at, byte] of block.entries()) if (at < 148 || at >= 156) sum += byte;
  if (sum !== numberAt(block, 148, 8)) throw damagedError("a header's checksum is wrong");
}

/** Reads a number: octal digits, or binary if the first bit is set (GNU). */
function numberAt(block: Uint8Array, at: number, length: number): number {
  const field = block.subarray(at, at + length);
  const [first = 0] = field;
  if ((first & 0x80) !== 0) {
    if (first === 0xff) return -1; // Negative number: a time before 1970, which is never intended.
    return field.subarray(1).reduce((sum, byte) => sum * 256 + byte, first & 0x7f);
  }
  // Like Go, skips spaces and zero bytes before the digits.
  const start = field.findIndex((byte) => byte !== 0 && byte !== 0x20);
  const text = start < 0 ? "" : textAt(field, start, length).trim();
  if (!/^[0-7]*$/.test(text))
    throw damagedError(`a header has ${JSON.stringify(text)} for a number`);
  return text === "" ? 0 : Number.parseInt(text, 8);
}

function fileNameAt(block: Uint8Array, at: number, length: number): string {
  return decodeFileName(untilZero(block.subarray(at, at + length)));
}

function textAt(block: Uint8Array, at: number, length: number): string {
  return decodeText(untilZero(block.subarray(at, at + length)));
}

function untilZero(bytes: Uint8Array): Uint8Array {
  const end = bytes.indexOf(0);
  return end < 0 ? bytes : bytes.subarray(0, end);
}

const UTF8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

function decodeText(bytes: Uint8Array): string {
  try {
    return UTF8.decode(bytes);
  } catch {
    const shown = JSON.stringify(Buffer.from(bytes).toString("latin1"));
    throw new ImageError("unsupported", `Cannot read the archive: ${shown} is not UTF-8`);
  }
}

function damagedError(why: string): ImageError {
  return new ImageError("damaged", `Cannot read the archive: ${why}`);
}
