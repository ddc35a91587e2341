/**
 * Encodes the recorded history. For each change, a part contains the object's previous value. Any
 * past state can therefore be rebuilt by reverting changes from the current state. Values keep
 * their stored form, including encryption. Versions of the same object are adjacent and compressed
 * together.
 */
import { promisify } from "node:util";
import { brotliCompress, brotliDecompress, constants } from "node:zlib";
import { Packr } from "msgpackr";
import { packSizedValue, packValue } from "../storage/pack-value.ts";

/** An object's bytes in the store, with their revision. */
export interface RawValue {
  readonly bytes: Uint8Array;
  readonly version: number;
}

export interface RecordedChange {
  /** Key below the registry's root: `/pods/default/web-1`. */
  readonly key: string;
  readonly version: number;
  /** Undefined if the change created the object. */
  readonly before: RawValue | undefined;
}

/** Author and time of a revision. */
export interface AuthorNote {
  readonly version: number;
  readonly ms: number;
  /** Undefined if only the time matters. */
  readonly user?: string | undefined;
  /** Set if a person or a program wrote to a busy folder, such as `pods`. See listed-changes.ts. */
  readonly busyFolder?: string | undefined;
}

export interface HistoryPart {
  readonly changes: readonly RecordedChange[];
  readonly notes: readonly AuthorNote[];
}

/** Folders are compressed separately, so that reading pods does not decompress secrets. */
export interface PackedPart {
  readonly notes: Uint8Array;
  readonly folders: Readonly<Record<string, Uint8Array>>;
}

export interface FolderChanges {
  readonly changes: readonly RecordedChange[];
  readonly byteLength: number;
}

type ChangeRow = readonly [key: string, version: number, beforeVersion: number, bytes: Uint8Array];
type NoteRow = readonly [version: number, ms: number, user: number, busyFolder?: string];

const packr = new Packr({ useRecords: false, variableMapSize: true });
const compress = promisify(brotliCompress);
const decompress = promisify(brotliDecompress);

/**
 * The Brotli quality level. It is twice as fast as the next level, and its output is a tenth
 * larger.
 */
const QUALITY = 5;
/** Brotli window sizes, as powers of two. The smaller window needs a fifth of the memory. */
const WINDOW_BITS_MIN = 16;
const WINDOW_BITS_MAX = 22;
/** Upper limit for a packed row's two numbers and its headers. */
const ROW_OVERHEAD_BYTES = 32;
/** msgpackr grows its buffer before the buffer is full. */
const SPARE_BYTES = 4_096;

export async function encodePart({ changes, notes }: HistoryPart): Promise<Uint8Array> {
  const byFolder = Map.groupBy(changes, (change) => folderOf(change.key));
  const folders: Record<string, Uint8Array> = {};
  for (const [folder, own] of byFolder) folders[folder] = await compressPacked(packChanges(own));
  const part: PackedPart = { notes: await encodeNotes(notes), folders };
  return packValue(packr, part);
}

/** Packs the changes of one folder, sorted by key and version. */
export function packChanges(changes: readonly RecordedChange[]): Uint8Array {
  const rows = changes
    .toSorted((a, b) => (a.key === b.key ? a.version - b.version : a.key < b.key ? -1 : 1))
    .map(({ key, version, before }): ChangeRow => [
      key,
      version,
      before?.version ?? 0,
      before?.bytes ?? NOTHING,
    ]);
  const bytesMax = rows.reduce(
    (sum, row) => sum + Buffer.byteLength(row[0]) + row[3].length + ROW_OVERHEAD_BYTES,
    SPARE_BYTES,
  );
  return packSizedValue(packr, rows, bytesMax);
}

/** The content of a part. Folders and notes are still compressed. */
export function decodePart(bytes: Uint8Array): PackedPart {
  return packr.unpack(bytes) as PackedPart; // Written by `encodePart`.
}

/**
 * Decodes the changes of one folder, sorted by key and version. Also returns their size in memory.
 */
export async function decodeFolder(part: PackedPart, folder: string): Promise<FolderChanges> {
  const packed = part.folders[folder];
  if (!packed) return NO_CHANGES;
  const bytes = await decompress(packed);
  const rows = packr.unpack(bytes) as readonly ChangeRow[]; // Written by `encodePart`.
  const changes = rows.map(([key, version, beforeVersion, before]) => ({
    key,
    version,
    before: beforeVersion > 0 ? { bytes: before, version: beforeVersion } : undefined,
  }));
  return { changes, byteLength: bytes.length };
}

/** The changes of keys that begin with `prefix`. */
export function changesWithPrefix(
  { changes }: FolderChanges,
  prefix: string,
): readonly RecordedChange[] {
  let [from, to] = [0, changes.length];
  while (from < to) {
    const middle = (from + to) >> 1;
    if ((changes[middle]?.key ?? "") < prefix) from = middle + 1;
    else to = middle;
  }
  while (changes[to]?.key.startsWith(prefix)) to++;
  return changes.slice(from, to);
}

export function encodeNotes(notes: readonly AuthorNote[]): Promise<Uint8Array> {
  const users = [...new Set(notes.flatMap(({ user }) => user ?? []))];
  const numbers = new Map(users.map((user, at) => [user, at]));
  let last = { version: 0, ms: 0 };
  const rows = notes
    .toSorted((a, b) => a.version - b.version)
    .map((note): NoteRow => {
      const row = [
        note.version - last.version,
        note.ms - last.ms,
        note.user === undefined ? -1 : (numbers.get(note.user) ?? -1),
      ] as const;
      last = note;
      return note.busyFolder === undefined ? row : [...row, note.busyFolder];
    });
  return compressPacked(packValue(packr, { users, rows }));
}

export async function decodeNotes(bytes: Uint8Array): Promise<readonly AuthorNote[]> {
  const { users, rows } = (await decompressAndUnpack(bytes)) as {
    readonly users: readonly string[];
    readonly rows: readonly NoteRow[];
  }; // Written by `encodeNotes`.
  let [version, ms] = [0, 0];
  return rows.map(([versionStep, msStep, user, busyFolder]) => {
    version += versionStep;
    ms += msStep;
    return { version, ms, user: users[user], ...(busyFolder && { busyFolder }) };
  });
}

/** The folder of a key: `pods` for `/pods/default/web-1`. */
export function folderOf(key: string): string {
  return key.split("/", 2)[1] ?? "";
}

const NOTHING = new Uint8Array();
const NO_CHANGES: FolderChanges = { changes: [], byteLength: 0 };

function compressPacked(bytes: Uint8Array): Promise<Uint8Array> {
  // A window that is larger than the input has no use. Most notes are small.
  const bits = Math.max(WINDOW_BITS_MIN, 32 - Math.clz32(bytes.length));
  return compress(bytes, {
    params: {
      [constants.BROTLI_PARAM_QUALITY]: QUALITY,
      [constants.BROTLI_PARAM_LGWIN]: Math.min(bits, WINDOW_BITS_MAX),
    },
  });
}

async function decompressAndUnpack(bytes: Uint8Array): Promise<unknown> {
  return packr.unpack(await decompress(bytes));
}
