/**
 * Writes headers of tar archives: POSIX ustar, preceded by an extended header if a value does not
 * fit. Pure.
 */
import { encodeFileName } from "./file-name.ts";
import { TAR_BLOCK, type TarEntry, type TarEntryType } from "./read-tar.ts";

export type NewTarEntry = Pick<TarEntry, "name" | "type"> & Partial<TarEntry>;

const FLAGS: Readonly<Record<TarEntryType, string>> = {
  file: "0",
  link: "1",
  symlink: "2",
  "character-device": "3",
  "block-device": "4",
  directory: "5",
  fifo: "6",
};

/** Largest size that fits: eleven octal digits (the twelfth byte is the terminating zero). */
const SIZE_MAX = 0o77777777777;
const ID_MAX = 0o7777777;
const NAME_BYTES_MAX = 100;

/** Returns the header of an entry. The content follows, and then `tarPadding`. */
export function tarHeader(entry: NewTarEntry): Buffer {
  const records = extendedRecords(entry);
  if (records.length === 0) return headerBlock(entry, FLAGS[entry.type]);
  const text = Buffer.concat(records);
  return Buffer.concat([
    headerBlock({ name: "PaxHeaders/0", type: "file", size: text.length, mode: 0o644 }, "x"),
    text,
    tarPadding(text.length),
    headerBlock(entry, FLAGS[entry.type]),
  ]);
}

export function tarPadding(size: number): Buffer {
  return Buffer.alloc((TAR_BLOCK - (size % TAR_BLOCK)) % TAR_BLOCK);
}

export const TAR_END: Buffer = Buffer.alloc(2 * TAR_BLOCK);

function extendedRecords(entry: NewTarEntry): Buffer[] {
  const { name, linkName = "", size = 0, uid = 0, gid = 0, xattrs = new Map() } = entry;
  return [
    ...(fitsInHeader(name) ? [] : [paxRecord("path", encodeFileName(name))]),
    ...(fitsInHeader(linkName) ? [] : [paxRecord("linkpath", encodeFileName(linkName))]),
    ...(size > SIZE_MAX ? [paxRecord("size", String(size))] : []),
    ...(uid > ID_MAX ? [paxRecord("uid", String(uid))] : []),
    ...(gid > ID_MAX ? [paxRecord("gid", String(gid))] : []),
    ...[...xattrs].map(([key, value]) => paxRecord(`SCHILY.xattr.${key}`, value)),
  ];
}

function fitsInHeader(text: string): boolean {
  return Buffer.byteLength(text) <= NAME_BYTES_MAX && /^[ -~]*$/.test(text);
}

/** Formats a pax record, whose length includes its own digits. */
function paxRecord(key: string, value: string | Uint8Array): Buffer {
  const rest = Buffer.concat([Buffer.from(` ${key}=`), Buffer.from(value), Buffer.from("\n")]);
  let length = rest.length;
  while (length !== rest.length + String(length).length)
    length = rest.length + String(length).length;
  return Buffer.concat([Buffer.from(String(length)), rest]);
}

function headerBlock(entry: NewTarEntry, flag: string): Buffer {
  const { name, linkName = "", size = 0, mode = 0o644, uid = 0, gid = 0 } = entry;
  const { mtimeSeconds = 0, major = 0, minor = 0 } = entry;
  const block = Buffer.alloc(TAR_BLOCK);
  const octal = (value: number, at: number, length: number): void => {
    const digits = Math.max(0, Math.floor(value))
      .toString(8)
      .padStart(length - 1, "0");
    block.write(digits.slice(1 - length), at, "latin1");
  };
  // A name that is too long is cut here. The extended header has the full name.
  encodeFileName(name).copy(block, 0, 0, NAME_BYTES_MAX);
  octal(mode, 100, 8);
  octal(Math.min(uid, ID_MAX), 108, 8);
  octal(Math.min(gid, ID_MAX), 116, 8);
  octal(Math.min(size, SIZE_MAX), 124, 12);
  octal(mtimeSeconds, 136, 12);
  block.write(" ".repeat(8), 148);
  block.write(flag, 156);
  encodeFileName(linkName).copy(block, 157, 0, NAME_BYTES_MAX);
  block.write("ustar\u000000", 257, "latin1");
  octal(major, 329, 8);
  octal(minor, 337, 8);
  const sum = block.reduce((total, byte) => total + byte, 0);
  block.write(`${sum.toString(8).padStart(6, "0")}\0 `, 148, "latin1");
  return block;
}
