/**
 * The members of one trial, and their writers. All members share one disk, so that a power cut
 * leaves no other copy of a write. Writes go to the first member.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { encodeUtf8, prefixEnd, seededRandom } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { createEtcdClient, type EtcdClient } from "@sagong/kv/client";
import type { StoreProcess } from "../../support/store-process.ts";
import { retryUntil } from "../../support/until.ts";
import { MIB } from "./loop-disk.ts";
import type { Plan } from "./plan.ts";
import { isNoSpace, PATIENTLY, Writer } from "./writer.ts";

const LIMIT_MS = 45_000;
const POLL_MS = 200;
const PREFIX = encodeUtf8("/");
const PROBE = { key: encodeUtf8("probe") } as const;
/** A member measures its disk each second, and may then accept writes again. */
const REFUSED_MS = 1_500;

export class LoadedStore {
  readonly members: readonly StoreProcess[];
  readonly first: StoreProcess;
  readonly #writers: readonly Writer[];
  readonly #clients = new Set<EtcdClient>();

  constructor(members: readonly StoreProcess[], { shape, random }: Plan) {
    if (!members[0]) throw new Error("a store needs a member");
    this.members = members;
    this.first = members[0];
    this.#writers = ["/a/", "/b/", "/c/"].map(
      (prefix) => new Writer(prefix, shape, seededRandom(random.nextUint32())),
    );
  }

  get sentBytes(): number {
    return this.#writers.reduce((sum, { sentBytes }) => sum + sentBytes, 0);
  }

  async start(): Promise<void> {
    await Promise.all(this.members.map((member) => member.start()));
    await this.#retry("a read", this.first, (client) => client.range(PROBE));
  }

  /** Also ends the open requests, so that none is sent again after a restart. */
  async end(signal: "SIGKILL" | "SIGTERM"): Promise<void> {
    await Promise.all(this.members.map((member) => member.end(signal)));
    await Promise.all([...this.#clients].map((client) => client.close()));
  }

  requireRunning(): void {
    const ended = this.members.find(({ isRunning }) => !isRunning);
    if (ended) throw new Error(`${ended.name} has exited`);
  }

  /** Writes about `bytes`. Resolves with the errors that have stopped writers before that. */
  async tryToWrite(bytes: number): Promise<readonly unknown[]> {
    const endBytes = this.sentBytes + bytes;
    const results = await this.withClient(this.first, (client) =>
      Promise.allSettled(
        this.#writers.map(async (writer) => {
          while (this.sentBytes < endBytes) await writer.write(client);
        }),
      ),
    );
    return results.flatMap((result) => (result.status === "rejected" ? [result.reason] : []));
  }

  async write(bytes: number): Promise<void> {
    const errors = await this.tryToWrite(bytes);
    if (errors.length > 0) throw errors[0];
  }

  /** Writes until a pause no longer makes room. */
  async writeUntilFull(onRefused: () => void): Promise<void> {
    for (let beforeBytes = -Infinity; this.sentBytes > beforeBytes + MIB;) {
      beforeBytes = this.sentBytes;
      const errors = await this.tryToWrite(Infinity);
      onRefused();
      for (const error of errors) if (!isNoSpace(error)) throw error;
      await sleep(REFUSED_MS);
    }
  }

  async deleteAll(): Promise<void> {
    await this.withClient(this.first, async (client) => {
      const answer = client.deleteRange({ key: PREFIX, rangeEnd: prefixEnd(PREFIX) }, PATIENTLY);
      await Promise.all(this.#writers.map((writer) => writer.recordDeletion(answer)));
    });
  }

  async compact(): Promise<void> {
    const revision = Math.max(...this.#writers.map((writer) => writer.revision));
    await this.withClient(this.first, (client) => client.compact({ revision }, PATIENTLY));
  }

  async waitUntilWritable(): Promise<void> {
    for (const member of this.members) {
      await this.#retry("a write", member, (client) => client.put(PROBE));
    }
  }

  async verify(members: readonly StoreProcess[] = this.members): Promise<void> {
    for (const member of members) {
      await this.#retry("a read", member, (client) => client.range(PROBE));
      await this.withClient(member, async (client) => {
        for (const writer of this.#writers) await writer.verify(client);
      });
    }
  }

  async withClient<T>(member: StoreProcess, use: (client: EtcdClient) => Promise<T>): Promise<T> {
    const options = { endpoints: [`http://${member.endpoint}`], maxResponseBytes: 256 * MIB };
    const client = createEtcdClient(options, { clock: realClock() });
    this.#clients.add(client);
    try {
      return await use(client);
    } finally {
      this.#clients.delete(client);
      await client.close();
    }
  }

  async #retry(
    what: string,
    member: StoreProcess,
    call: (client: EtcdClient) => Promise<unknown>,
  ): Promise<void> {
    const attempt = async (): Promise<void> => {
      if (this.members.every(({ isRunning }) => isRunning)) await this.withClient(member, call);
    };
    await retryUntil(`${member.name} accepts ${what}`, LIMIT_MS, attempt, POLL_MS);
    this.requireRunning();
  }
}
