/**
 * A client that makes random changes below its own prefix, and remembers the acknowledged state.
 * It sends one request at a time. So only its last request can be in doubt, and the store must
 * have all of that request or nothing.
 */
import { createHash } from "node:crypto";
import { errorText, prefixEnd, type Random, randomBelow, randomId } from "@sagong/base";
import {
  DeleteRangeRequest,
  type EtcdClient,
  PutRequest,
  type RequestOp,
  type ResponseHeader,
} from "@sagong/kv/client";

export interface LoadShape {
  /** Average sizes. */
  readonly keyBytes: number;
  readonly valueBytes: number;
  readonly overwritePercent: number;
  readonly leasePercent: number;
}

type Stored = Pick<PutRequest, "value" | "lease">;
/** The new state of each key; undefined for a deletion. */
type Changes = ReadonlyMap<string, Stored | undefined>;

/** The default timeout is too short for a busy machine. */
export const PATIENTLY = { timeoutMs: 60_000 } as const;

const TXN_OPERATIONS_MAX = 128;
const TXN_BYTES_MAX = 128 * 1024;
/** No lease expires during a trial. */
const LEASE_SECONDS = 36_000;
/** Keys and values are slices of these bytes, which cannot be compressed. */
const NOISE = createHash("shake128", { outputLength: 4 * 1024 * 1024 }).digest();

export class Writer {
  /** Size of all keys and values that were sent. */
  sentBytes = 0;
  /** The last acknowledged revision. */
  revision = 0;
  readonly #prefix: string;
  readonly #shape: LoadShape;
  readonly #random: Random;
  readonly #usedKeys: string[] = [];
  readonly #state = new Map<string, Stored>();
  #inDoubt: Changes = new Map();
  #lease = 0n;

  constructor(prefix: string, shape: LoadShape, random: Random) {
    this.#prefix = prefix;
    this.#shape = shape;
    this.#random = random;
  }

  /** Sends one request. After an error other than NOSPACE, call `verify` before the next one. */
  async write(client: EtcdClient): Promise<void> {
    if (this.#lease === 0n) {
      const id = randomId(this.#random);
      await client.leaseGrant({ id, ttl: LEASE_SECONDS }, PATIENTLY);
      this.#lease = id;
    } else if (this.#roll(5)) {
      const id = this.#lease;
      this.#lease = 0n;
      if (this.#roll(70)) return;
      const changes = this.#deletions(({ lease }) => lease === id);
      await this.#record(changes, client.leaseRevoke(id, PATIENTLY));
    } else if (this.#roll(10)) {
      const key = this.#nextKey();
      const stored = this.#nextValue();
      await this.#record(
        new Map([[key, stored]]),
        client.put({ key: toBytes(key), ...stored }, PATIENTLY),
      );
    } else {
      const changes = this.#nextBatch();
      await this.#record(
        changes,
        client.txn({ success: [...changes].map(toOperation) }, PATIENTLY),
      );
    }
  }

  /** Records the outcome of a request that deletes all keys. */
  async recordDeletion(answer: ReturnType<EtcdClient["deleteRange"]>): Promise<void> {
    const changes = this.#deletions(() => true);
    await this.#record(changes, answer);
  }

  /** Rejects unless the member has exactly the acknowledged state, with or without the request in doubt. */
  async verify(client: EtcdClient): Promise<void> {
    const key = toBytes(this.#prefix);
    const { kvs, header } = await client.range({ key, rangeEnd: prefixEnd(key) }, PATIENTLY);
    const found = new Map(kvs.map((kv) => [Buffer.from(kv.key).toString("latin1"), kv]));
    const isFound = ([name, stored]: [string, Stored | undefined]): boolean =>
      isSame(found.get(name), stored);
    if ([...this.#inDoubt].every(isFound)) this.#apply(this.#inDoubt);
    this.#inDoubt = new Map();
    const wrong = [...this.#state].filter((pair) => !isFound(pair)).length;
    if (wrong > 0 || found.size !== this.#state.size || (header?.revision ?? 0) < this.revision) {
      throw new Error(
        `acknowledged writes are lost: ${this.#prefix} has ${found.size} keys at revision ${header?.revision}, ` +
          `expected ${this.#state.size} at ${this.revision} or later; ${wrong} are missing or differ`,
      );
    }
    const leases = new Set([0n, ...(await client.leaseLeases()).leases.map(({ id }) => id)]);
    const lost = [this.#lease, ...kvs.map(({ lease }) => lease)].find((id) => !leases.has(id));
    if (lost !== undefined) throw new Error(`the acknowledged lease ${lost} is lost`);
  }

  async #record(
    changes: Changes,
    answer: Promise<{ readonly header: ResponseHeader | undefined }>,
  ): Promise<void> {
    try {
      this.revision = (await answer).header?.revision ?? this.revision;
    } catch (error) {
      if (!isNoSpace(error)) this.#inDoubt = changes;
      throw error;
    }
    this.#apply(changes);
  }

  #apply(changes: Changes): void {
    for (const [key, stored] of changes) {
      if (stored) this.#state.set(key, stored);
      else this.#state.delete(key);
    }
  }

  #deletions(matches: (stored: Stored) => boolean): Changes {
    const pairs = [...this.#state].filter(([, stored]) => matches(stored));
    return new Map(pairs.map(([key]) => [key, undefined]));
  }

  #nextBatch(): Changes {
    const changes = new Map<string, Stored | undefined>();
    const endBytes = this.sentBytes + randomBelow(this.#random, TXN_BYTES_MAX);
    while (changes.size < TXN_OPERATIONS_MAX && this.sentBytes <= endBytes) {
      changes.set(this.#nextKey(), this.#roll(5) ? undefined : this.#nextValue());
    }
    return changes;
  }

  #nextKey(): string {
    let key = this.#usedKeys[randomBelow(this.#random, this.#usedKeys.length)];
    if (key === undefined || !this.#roll(this.#shape.overwritePercent)) {
      key = this.#prefix + this.#noise(this.#shape.keyBytes).toString("latin1");
      this.#usedKeys.push(key);
    }
    this.sentBytes += key.length;
    return key;
  }

  #nextValue(): Stored {
    const value = this.#noise(this.#shape.valueBytes);
    this.sentBytes += value.length;
    return { value, lease: this.#roll(this.#shape.leasePercent) ? this.#lease : 0n };
  }

  #noise(averageBytes: number): Buffer {
    const length = Math.ceil(averageBytes / 2) + randomBelow(this.#random, averageBytes);
    const start = randomBelow(this.#random, NOISE.length - length);
    return NOISE.subarray(start, start + length);
  }

  #roll(percent: number): boolean {
    return randomBelow(this.#random, 100) < percent;
  }
}

export function isNoSpace(error: unknown): boolean {
  return errorText(error).includes("database space exceeded");
}

function toOperation([name, stored]: [string, Stored | undefined]): RequestOp {
  const key = toBytes(name);
  return stored
    ? { request: { kind: "requestPut", value: PutRequest.create({ key, ...stored }) } }
    : { request: { kind: "requestDeleteRange", value: DeleteRangeRequest.create({ key }) } };
}

function isSame(a: Stored | undefined, b: Stored | undefined): boolean {
  return a && b ? a.lease === b.lease && Buffer.compare(a.value, b.value) === 0 : a === b;
}

function toBytes(key: string): Buffer {
  return Buffer.from(key, "latin1");
}
