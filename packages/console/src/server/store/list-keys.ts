/** Lists the keys of a range in pages. A folder costs two small requests, however many keys it has. */
import { concatBytes, prefixEnd } from "@sagong/base";
import { ObjectError } from "@sagong/client/objects";
import type { EtcdClient } from "@sagong/kv/client";
import type { KeyPage, KeyQuery, KeyRange, KeyRow } from "../../protocol/store.ts";
import { type GroupedKey, groupKeys } from "../../store/group-keys.ts";
import { keyBytes, keyText } from "../../store/key-text.ts";
import type { ClusterAccess } from "../cluster-access.ts";

const MAX_ROWS = 100;
const TIMEOUT_MS = 10_000;
const ZERO = Uint8Array.of(0);

export interface RangeBytes {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

export function listKeys(query: KeyQuery, { store }: ClusterAccess): Promise<KeyPage> {
  return store.request((client) => readPage(query, client));
}

/** The range of etcd's requests. Throws `ObjectError` if a key has a wrong escape. */
export function rangeBytes({ from, to }: KeyRange): RangeBytes {
  const first = parseKey(from);
  // An empty key is not allowed. The smallest one is a zero byte, which also means "to the end".
  const key = first.length === 0 ? ZERO : first;
  return { key, rangeEnd: to === undefined ? prefixEnd(first) : parseKey(to) };
}

export function parseKey(text: string): Uint8Array {
  const bytes = keyBytes(text);
  if (bytes) return bytes;
  throw new ObjectError(`the key is ${text}, expected \\\\ for a backslash or \\x00 for a byte`);
}

async function readPage(query: KeyQuery, client: EtcdClient): Promise<KeyPage> {
  const { key, rangeEnd } = rangeBytes(query);
  const options = { timeoutMs: TIMEOUT_MS };
  const groups: GroupedKey[] = [];
  let next: Uint8Array | undefined = query.next === undefined ? key : parseKey(query.next);
  while (next && groups.length < MAX_ROWS) {
    const limit = MAX_ROWS - groups.length;
    const range = { key: next, rangeEnd, limit, keysOnly: true };
    const { kvs, more } = await client.range(range, options);
    const keys = kvs.map((kv) => ({ key: keyText(kv.key), revision: kv.modRevision }));
    const found =
      query.to === undefined
        ? groupKeys(keys, query.from)
        : keys.map((one) => ({ kind: "key" as const, ...one }));
    groups.push(...found);
    const last = found.at(-1);
    next = last && more ? keyAfter(last) : undefined;
  }
  const count = async (range: RangeBytes): Promise<number> =>
    (await client.range({ ...range, countOnly: true }, options)).count;
  const rows = groups.map(async (group): Promise<KeyRow> => {
    if (group.kind === "key") return group;
    return { ...group, count: await count(rangeBytes({ from: group.prefix })) };
  });
  return {
    total: await count({ key, rangeEnd }),
    rows: await Promise.all(rows),
    next: next && keyText(next),
  };
}

/** Returns the first key after this key, or after this whole folder. */
function keyAfter(group: GroupedKey): Uint8Array {
  return group.kind === "folder"
    ? prefixEnd(parseKey(group.prefix))
    : concatBytes([parseKey(group.key), ZERO]);
}
