/**
 * Reads the lists of keys and objects that describe the releases' data folders. The lists come in
 * two formats.
 */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";

export interface KeyRecord {
  readonly key: string;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly hasLease: boolean;
  /** The beginning of the value's SHA-256. The oldest list has it only for short values. */
  readonly sha256?: string;
}

export interface ObjectRecord {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string; readonly uid: string };
  readonly data?: unknown;
  readonly binaryData?: unknown;
  readonly spec?: unknown;
}

export type OldestKeys = Record<
  string,
  Pick<KeyRecord, "createRevision" | "modRevision" | "version"> & {
    readonly lease: number;
    readonly value: string | null;
  }
>;

interface ListedKey {
  readonly key: string;
  readonly create_revision: number;
  readonly mod_revision: number;
  readonly version: number;
  readonly lease?: number | boolean;
}

export function readRecord<T>(folder: string, file: string): T {
  return JSON.parse(readFileSync(`${folder}/${file}`, "utf8")) as T; // Documented in the folder's README.
}

export function readRecordedKeys(folder: string): readonly KeyRecord[] {
  const file = readRecord<{ keys?: (ListedKey & { sha256: string })[] }>(
    folder,
    "cluster-keys.json",
  );
  if (file.keys) return file.keys.map((one) => ({ ...fromListedKey(one), sha256: one.sha256 }));
  return fromOldestFormat(readRecord<OldestKeys>(folder, "cluster-keys.json"));
}

export function fromOldestFormat(keys: OldestKeys): readonly KeyRecord[] {
  return Object.entries(keys).map(([key, { createRevision, modRevision, version, ...more }]) => ({
    key,
    createRevision,
    modRevision,
    version,
    hasLease: more.lease !== 0,
    ...(more.value !== null && { sha256: shortHash(Buffer.from(more.value)) }),
  }));
}

export function readRecordedObjects(folder: string): readonly ObjectRecord[] {
  const file = readRecord<ObjectRecord[] | { items: ObjectRecord[] }>(
    folder,
    "cluster-objects.json",
  );
  return Array.isArray(file) ? file : file.items;
}

/** Converts the output of `etcdctl get -w json`. */
export function parseEtcdctlKeys(output: string): ReadonlyMap<string, KeyRecord> {
  const { kvs } = JSON.parse(output) as { kvs: readonly (ListedKey & { value?: string })[] };
  return new Map(
    kvs.map((kv) => {
      const key = Buffer.from(kv.key, "base64").toString();
      const sha256 = shortHash(Buffer.from(kv.value ?? "", "base64"));
      return [key, { ...fromListedKey(kv), key, sha256 }];
    }),
  );
}

function fromListedKey(listed: ListedKey): KeyRecord {
  return {
    key: listed.key,
    createRevision: listed.create_revision,
    modRevision: listed.mod_revision,
    version: listed.version,
    hasLease: Boolean(listed.lease),
  };
}

function shortHash(value: Buffer): string {
  return createHash("sha256").update(value).digest("hex").slice(0, 16);
}
