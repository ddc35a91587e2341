/**
 * The backup of a control plane: one tar archive with everything that new machines need.
 *
 *   cluster.json     the record of the machine's data folder: network, API server flags
 *   protection.json  the other flags that its starts keep; not in backups of 0.3.0
 *   pki/…            the keys that all machines of the control plane share
 *   snapshot.db      the store, in the format of `etcdctl snapshot save`
 *
 * The archive gives full control of the cluster, so only its owner can read the file.
 */
import { createReadStream } from "node:fs";
import { rm, stat, writeFile } from "node:fs/promises";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { errorText } from "@sagong/base";
import { replaceFileDurably } from "@sagong/base/real";
import type { SharedKeys } from "@sagong/client/pki";
import { readTar, TAR_END, tarHeader, type TarItem, tarPadding } from "@sagong/node/images";
import { type ClusterRecord, parseRecord } from "../layout/cluster-record.ts";
import type { KeptFlags } from "../layout/kept-flags.ts";
import { ClusterError } from "../layout/options.ts";

export interface BackupContents {
  readonly record: ClusterRecord;
  readonly keys: SharedKeys;
  readonly flags?: KeptFlags | undefined;
}

const RECORD = "cluster.json";
const FLAGS = "protection.json";
const KEYS = "pki/";
const SNAPSHOT = "snapshot.db";
const OWNER_ONLY = 0o600;
/** Maximum size of a record or key. */
const TEXT_BYTES_MAX = 1024 * 1024;

/** Resolves with the size in bytes when the archive is on disk. Until then it is named `<path>.part`. */
export async function writeArchive(
  path: string,
  { record, keys, flags }: BackupContents,
  snapshotPath: string,
): Promise<number> {
  const texts = {
    [RECORD]: `${JSON.stringify(record)}\n`,
    ...(flags && { [FLAGS]: `${JSON.stringify(flags)}\n` }),
    ...Object.fromEntries(Object.entries(keys).map(([name, key]) => [`${KEYS}${name}`, key])),
  };
  return await replaceFileDurably(path, (file) => writeFile(file, archiveOf(texts, snapshotPath)));
}

/**
 * Reads the whole archive. With `snapshotPath`, writes the snapshot there. Rejects with
 * `ClusterError` if the file is not a complete backup.
 */
export async function readArchive(path: string, snapshotPath?: string): Promise<BackupContents> {
  let record: ClusterRecord | undefined;
  let flags: KeptFlags | undefined;
  let hasSnapshot = false;
  const keys: Record<string, string> = {};
  try {
    for await (const item of readTar(createReadStream(path))) {
      const { name } = item.entry;
      if (name === RECORD) record = recordOf(await textOf(item));
      else if (name === FLAGS) flags = JSON.parse(await textOf(item));
      else if (name.startsWith(KEYS)) keys[name.slice(KEYS.length)] = await textOf(item);
      else if (name === SNAPSHOT) {
        hasSnapshot = true;
        if (snapshotPath !== undefined) {
          await rm(snapshotPath, { force: true });
          await writeFile(snapshotPath, item.content, { mode: OWNER_ONLY, flag: "wx" });
        }
      }
    }
    if (record && hasSnapshot) return { record, keys, flags };
    throw new Error(`it contains no ${record ? SNAPSHOT : RECORD}`);
  } catch (error) {
    throw new ClusterError(
      `Cannot restore ${path}: ${errorText(error)}; expected a file of \`sagong backup save-cluster\``,
      { cause: error },
    );
  }
}

async function* archiveOf(
  texts: Readonly<Record<string, string>>,
  snapshotPath: string,
): AsyncGenerator<Uint8Array> {
  for (const [name, content] of Object.entries(texts)) {
    const bytes = Buffer.from(content);
    yield Buffer.concat([headerOf(name, bytes.length), bytes, tarPadding(bytes.length)]);
  }
  const { size } = await stat(snapshotPath);
  yield headerOf(SNAPSHOT, size);
  yield* createReadStream(snapshotPath) as AsyncIterable<Uint8Array>; // No encoding is set.
  yield Buffer.concat([tarPadding(size), TAR_END]);
}

function headerOf(name: string, size: number): Uint8Array {
  return tarHeader({ name, type: "file", size, mode: OWNER_ONLY });
}

async function textOf({ entry: { name, size }, content }: TarItem): Promise<string> {
  if (size <= TEXT_BYTES_MAX) return await text(Readable.from(content));
  throw new Error(`${name} has ${size} bytes, expected at most ${TEXT_BYTES_MAX}`);
}

export function recordOf(content: string): ClusterRecord {
  const record = parseRecord(content);
  if (record) return record;
  const { format } = JSON.parse(content) as { readonly format?: unknown };
  if (format === 1) throw new Error(`${RECORD} is damaged`);
  throw new Error(`its format is ${String(format)}, expected 1: a newer version wrote it`);
}
