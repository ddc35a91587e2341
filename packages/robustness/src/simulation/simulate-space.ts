/**
 * Simulates members on small disks. A client fills the store, and then follows the steps of
 * docs/store/recovery.md. The seed chooses the sizes of disks, quota, keys and values, the crashes
 * between the steps, and whether another program takes the last free byte.
 */
import { errorText, type Random } from "@sagong/base";
import { MaintenanceService } from "@sagong/kv/testing";
import { callStore } from "../history/call-store.ts";
import type { KvRequest, KvResponse, PutOp, Violation } from "../history/history.ts";
import { Cluster } from "../member/cluster.ts";
import { oneOf, randomBetween, randomChance } from "../traffic/random-choices.ts";
import { SimulatedWorld } from "../world/simulated-world.ts";

export type SpaceGuarantee =
  /** No member stops itself, and each start succeeds. */
  | "no-crash"
  /** Each member has all acknowledged keys, and no others. */
  | "full-store-readable"
  /** Deleting and compacting makes each member accept puts again. */
  | "full-store-curable"
  /** The reported size is about that of the keys and values. */
  | "quota-counts-data";

const KIB = 1024;
const CALL_MS = 30_000;
/** Time for the background work, and for the alarm to follow it. */
const REST_MS = 4_000;
const TXN_BYTES = 16 * KIB;
/** Upper limits for the overhead of a version, and for LevelDB's log with its garbage. */
const VERSION_OVERHEAD_BYTES = 48;
const LEVELDB_BYTES = 192 * KIB;
/** With the usual tiny pages and slices, thousands of keys would take too long. */
const LIMITS = {
  sliceKeys: 200,
  recentChangesMax: 200,
  leafBytes: 4 * KIB,
  branchChildren: 16,
  indexCacheBytes: 8_192 * KIB,
  directoryCacheBytes: 1_024 * KIB,
};
/** Each key begins with a random number in this range, so all numbers have the same length. */
const FIRST = 1_000_000_000;
const END = 2 * FIRST;

export async function simulateSpace({
  seed,
}: {
  readonly seed: number;
}): Promise<{ readonly violations: readonly Violation[]; readonly digest: string }> {
  const world = new SimulatedWorld(seed);
  const violations = await new SpaceRun(world).run();
  return { violations, digest: world.digestValue() };
}

class SpaceRun {
  readonly #world: SimulatedWorld;
  readonly #random: Random;
  readonly #cluster: Cluster;
  readonly #diskBytes: number;
  readonly #keys = new Set<string>();
  /** The guarantee that an error in the current step violates. */
  #checked: SpaceGuarantee = "no-crash";
  #isDiskShared = false;

  constructor(world: SimulatedWorld) {
    this.#world = world;
    const random = (this.#random = world.chance("space"));
    this.#diskBytes = randomBetween(random, [4_096, 6_144]) * KIB;
    const flags = { quotaBackendBytes: oneOf(random, [-1, -1, -1, 1_024 * KIB]) };
    this.#cluster = new Cluster({
      world,
      members: oneOf(random, [1, 1, 3]),
      flags,
      storeLimits: LIMITS,
    });
    for (const { disk } of this.#cluster.members) disk.faults.quotaBytes = this.#diskBytes;
  }

  async run(): Promise<Violation[]> {
    try {
      await this.#world.settle(this.#cluster.start(), CALL_MS);
      await this.#checkSize(await this.#fill());
      if (randomChance(this.#random, 0.4)) this.#takeFreeSpace();
      await this.#maybeCrash();
      await this.#cure();
      await this.#maybeCrash();
      return [];
    } catch (error) {
      const failed = this.#cluster.members.find(({ failure }) => failure !== undefined);
      if (!failed) return [{ guarantee: this.#checked, text: errorText(error) }];
      return [{ guarantee: "no-crash", text: `${failed.name}: ${errorText(failed.failure)}` }];
    }
  }

  /** Puts keys until the refusals last. Returns the size of the data. */
  async #fill(): Promise<number> {
    const random = this.#random;
    const keyBytes = oneOf(random, [100, 200, 1_000]);
    const value = "v".repeat(oneOf(random, [0, 10, 300, 3_000]));
    const pairBytes = keyBytes + value.length + VERSION_OVERHEAD_BYTES;
    const createPut = (): PutOp => {
      const key = `${randomBetween(random, [FIRST, END - 1])}/${random.nextUint32()}`;
      return { kind: "put", key: key.padEnd(keyBytes, "k"), value };
    };
    for (let before = -1; this.#keys.size > before;) {
      before = this.#keys.size;
      await this.#rest();
      for (;;) {
        const success = Array.from({ length: Math.ceil(TXN_BYTES / pairBytes) }, createPut);
        const txn: KvRequest = { kind: "txn", compares: [], success, failure: [] };
        if (!(await this.#isAccepted(txn, "space exceeded"))) break;
        for (const { key } of success) this.#keys.add(key);
      }
    }
    return this.#keys.size * pairBytes;
  }

  async #checkSize(dataBytes: number): Promise<void> {
    this.#checked = "quota-counts-data";
    for (const member of this.#cluster.members) {
      const status = member.channel("client").unary(MaintenanceService.methods.status, {});
      const { dbSize } = await this.#world.settle(status, CALL_MS);
      if (dbSize <= 1.25 * dataBytes + LEVELDB_BYTES) continue;
      throw new Error(`${member.name} reports ${dbSize} bytes, expected about ${dataBytes}`);
    }
  }

  #takeFreeSpace(): void {
    this.#isDiskShared = true;
    for (const { disk } of this.#cluster.members) {
      disk.faults.quotaBytes = disk.usedBytes;
      disk.faults.foreignBytes = this.#diskBytes - disk.usedBytes;
    }
  }

  /** Deletes all keys. A deletion may be refused as too large only if another program has filled the disk. */
  async #cure(): Promise<void> {
    let width = oneOf(this.#random, [1, 1, 0.6, 0.3]) * (END - FIRST);
    for (let from = FIRST; from < END;) {
      this.#checked = "full-store-curable";
      const range = { key: `${from}`, rangeEnd: `${from + width}` };
      if (!(await this.#isAccepted({ kind: "delete", ...range }, "too many keys"))) {
        if (!this.#isDiskShared || width < FIRST / 1_000) throw new Error("a deletion was refused");
        width = Math.ceil(width / 2);
        continue;
      }
      for (const key of this.#keys) if (key < range.rangeEnd) this.#keys.delete(key);
      from += width;
      await this.#maybeCrash(width / FIRST);
      const { revision } = await this.#call({ kind: "range", key: "a" });
      await this.#isAccepted({ kind: "compact", revision }, "has been compacted");
      await this.#maybeCrash(width / FIRST);
    }
    this.#checked = "full-store-curable";
    await this.#rest();
    for (const member of this.#cluster.members) {
      await this.#call({ kind: "put", key: "a", value: "" }, member);
    }
  }

  /** May restart all members during their background work. Then checks their keys. */
  async #maybeCrash(weight: number = 1): Promise<void> {
    const random = this.#random;
    const { members } = this.#cluster;
    this.#checked = "full-store-readable";
    await this.#rest(oneOf(random, [0, 10, 30, 100, 1_000]));
    if (randomChance(random, weight / 2)) {
      for (const member of members) member.kill(oneOf(random, ["process", "power"]));
      await this.#world.settle(this.#cluster.start(), CALL_MS);
    }
    await this.#rest();
    const all: KvRequest = { kind: "range", key: `${FIRST}`, rangeEnd: `${END}`, countOnly: true };
    for (const member of members) {
      const answer = await this.#call(all, member);
      if (answer.kind === "range" && answer.count === this.#keys.size) continue;
      throw new Error(
        `${member.name} answers ${JSON.stringify(answer)}, expected ${this.#keys.size} keys`,
      );
    }
  }

  async #rest(ms: number = REST_MS): Promise<void> {
    await this.#world.runUntil(this.#world.nowMs + ms);
    if (this.#cluster.members.some(({ isRunning }) => !isRunning))
      throw new Error("a member has stopped");
  }

  /** Rejects with every error but the expected refusal. */
  async #isAccepted(request: KvRequest, refusal: string): Promise<boolean> {
    try {
      await this.#call(request);
      return true;
    } catch (error) {
      if (errorText(error).includes(refusal)) return false;
      throw error;
    }
  }

  #call(
    request: KvRequest,
    member = oneOf(this.#random, this.#cluster.members),
  ): Promise<KvResponse> {
    return this.#world.settle(callStore(member.channel("client"), request), CALL_MS);
  }
}
