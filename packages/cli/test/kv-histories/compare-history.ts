/**
 * Runs a history with `sagong kv` on one store, and with etcdctl on its twin. The twins have the
 * same ids, revisions and content. After each command, the exit codes, the bytes of standard output
 * and the stores must be equal, except for the differences in `kept-differences.ts`.
 */
import { isDeepStrictEqual } from "node:util";
import { encodeUtf8 } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import {
  AuthService,
  createEtcdClient,
  type EtcdClient,
  isEtcdError,
  Permission,
  PermissionType,
} from "@sagong/kv/client";
import { fromByteString, toByteString } from "../../src/kv/text/byte-string.ts";
import { type Outcome, runEtcdctl, start, startMember, type TestStore } from "../kv-stores.ts";
import { drawHistory, type History, LEASES, PASSWORDS, type Step } from "./draw-history.ts";
import { comparableOutput, findKeptDifference } from "./kept-differences.ts";

const { methods: auth } = AuthService;
const ALL_KEYS = { key: new Uint8Array(1), rangeEnd: new Uint8Array(1) };
const LEASE_IDS = LEASES.map((id) => BigInt(`0x${id}`));
/** These commands print addresses, sizes and counters in which the twins differ. They use one store. */
const ABOUT_THE_STORE = /^(?:endpoint|member|auth) /;
/** A busy machine must not cause a difference. */
const PATIENCE = { ETCDCTL_DIAL_TIMEOUT: "50s", ETCDCTL_COMMAND_TIMEOUT: "50s" };

export class HistoryComparer implements AsyncDisposable {
  /** Counts of each command by its exit code, and of each kept difference. */
  readonly counts: Map<string, number> = new Map();
  readonly #etcdctl: string;
  readonly #minor: number;
  readonly #ours: Twin;
  readonly #theirs: Twin;

  /** `etcdctl` is the program's path. The stores keep their data in `folder`. */
  static async start(etcdctl: string, folder?: string): Promise<HistoryComparer> {
    const minor = await minorReleaseOf(etcdctl);
    const [ours, theirs] = await Promise.all([Twin.start(folder), Twin.start(folder)]);
    return new HistoryComparer(etcdctl, minor, [ours, theirs]);
  }

  private constructor(etcdctl: string, minor: number, [ours, theirs]: readonly [Twin, Twin]) {
    this.#etcdctl = etcdctl;
    this.#minor = minor;
    this.#ours = ours;
    this.#theirs = theirs;
  }

  /** Returns the first difference of the seed's history, or undefined. */
  async compare(seed: number): Promise<object | undefined> {
    const history = drawHistory(seed, this.#minor);
    const base = Math.max(...(await this.#onBoth((twin) => twin.clear()))) + 2;
    await this.#onBoth((twin) => twin.fill(history, base));
    let before = await this.#ours.read();
    for (const step of history.steps) {
      const [ours, theirs] = await this.#run(step, base);
      const stored = await this.#onBoth((twin) => twin.read());
      const isStoredAlike = isDeepStrictEqual(...stored);
      const hasWritten = !isDeepStrictEqual(before, stored[0]);
      // A read revokes the new lease, so the next one differs from it.
      before = step.name === "lease grant" ? await this.#ours.read() : stored[0];
      this.#count(`${step.name}: exit code ${theirs.code}`);
      const isAlike = ours.code === theirs.code && ours.out === theirs.out && isStoredAlike;
      // Both refuse a table, but etcdctl does so after it has written.
      if (isAlike && !(step.name === "user passwd" && step.format === "table")) continue;
      const kept = findKeptDifference({
        step,
        ours,
        theirs,
        minor: this.#minor,
        isStoredAlike,
        hasWritten,
      });
      if (kept === undefined)
        return { seed, step, ours, theirs, ...(isStoredAlike ? {} : { stored }) };
      this.#count(`on purpose: ${kept}`);
      // etcdctl may have changed a password, which no read shows.
      if (!isStoredAlike || step.name === "user passwd") return undefined;
    }
    if (history.users === "none") return undefined;
    const logins = await this.#onBoth((twin) => twin.tryPasswords());
    return isDeepStrictEqual(...logins) ? undefined : { seed, steps: history.steps, logins };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#onBoth((twin) => twin.close());
  }

  async #run(step: Step, base: number): Promise<[Outcome, Outcome]> {
    const commandFor = ({ endpoint }: TestStore): Parameters<typeof start> => {
      const fill = (text: string): string =>
        text
          .replaceAll("{endpoint}", endpoint)
          .replaceAll(/\{\+(\d+)\}/g, (_, ahead) => String(base + Number(ahead)));
      const variables = Object.entries(step.env).map(([name, value]) => [name, fill(value)]);
      const env = { ...PATIENCE, PATH: process.env["PATH"], ...Object.fromEntries(variables) };
      return [step.args.map(fill), { ...step, env, input: fromByteString(fill(step.input)) }];
    };
    const ourStore = (ABOUT_THE_STORE.test(step.name) ? this.#theirs : this.#ours).store;
    // One after the other, because a login advances Raft's index.
    const ours = await start(...commandFor(ourStore)).outcome;
    const theirs = await runEtcdctl(this.#etcdctl, ...commandFor(this.#theirs.store));
    const comparable = (outcome: Outcome): Outcome => ({
      ...outcome,
      out: comparableOutput(outcome.out, step.name, this.#minor),
    });
    return [comparable(ours), comparable(theirs)];
  }

  #onBoth<T>(action: (twin: Twin) => Promise<T>): Promise<[T, T]> {
    return Promise.all([action(this.#ours), action(this.#theirs)]);
  }

  #count(name: string): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
  }
}

export async function minorReleaseOf(etcdctl: string): Promise<number> {
  const { out } = await runEtcdctl(etcdctl, ["version"], {});
  return Number(/version: 3\.(\d+)/.exec(out)?.[1]);
}

/** A store, which the comparison fills and reads as root. */
class Twin {
  readonly store: TestStore;
  readonly #client: EtcdClient;

  static async start(folder: string | undefined): Promise<Twin> {
    const twin = new Twin(await startMember(folder));
    await twin.#addUser("root", "root");
    return twin;
  }

  private constructor(store: TestStore) {
    this.store = store;
    const user = { name: "root", password: PASSWORDS[0] };
    this.#client = createEtcdClient(
      { endpoints: [`http://${store.endpoint}`], user },
      { clock: realClock() },
    );
  }

  /** Removes all that a history has left. Returns the revision. */
  async clear(): Promise<number> {
    const client = this.#client;
    await client.call(auth.authDisable, {});
    for (const name of (await client.call(auth.userList, {})).users)
      if (name !== "root") await client.call(auth.userDelete, { name });
    for (const role of (await client.call(auth.roleList, {})).roles)
      if (role !== "root") await client.call(auth.roleDelete, { role });
    for (const { id } of (await client.leaseLeases()).leases) await client.leaseRevoke(id);
    await client.put({ key: ALL_KEYS.key });
    return (await client.deleteRange(ALL_KEYS)).header?.revision ?? 0;
  }

  /** Advances the store to the revision `base`, compacts it, and writes the history's start. */
  async fill({ pairs, users }: History, base: number): Promise<void> {
    const client = this.#client;
    for (let revision = 0; revision < base - 1;)
      revision = (await client.put({ key: ALL_KEYS.key })).header?.revision ?? base;
    await client.deleteRange(ALL_KEYS);
    await client.compact({ revision: base, physical: true });
    for (const id of LEASE_IDS) await client.leaseGrant({ id, ttl: 5_000 });
    for (const [at, [key, value]] of pairs.entries()) {
      const lease = at % 3 === 0 ? LEASE_IDS[0] : 0n;
      await client.put({ key: fromByteString(key), value: fromByteString(value), lease });
    }
    if (users === "none") return;
    await this.#addUser("alice", "reader");
    const perm = Permission.create({
      permType: PermissionType.READWRITE,
      key: encodeUtf8("a"),
      rangeEnd: encodeUtf8("b"),
    });
    await client.call(auth.roleGrantPermission, { name: "reader", perm });
    if (users === "enforced") await client.call(auth.authEnable, {});
  }

  /** Revokes the leases that commands have granted, because each store chooses other ids. */
  async read(): Promise<object> {
    const client = this.#client;
    const leases = [];
    for (const { id } of (await client.leaseLeases()).leases) {
      const isKnown = LEASE_IDS.includes(id);
      leases.push(isKnown ? id : (await client.leaseTimeToLive({ id })).grantedTtl);
      if (!isKnown) await client.leaseRevoke(id);
    }
    const { header, kvs } = await client.range(ALL_KEYS);
    const users = [];
    for (const name of (await client.call(auth.userList, {})).users)
      if (name !== "root") users.push([name, (await client.call(auth.userGet, { name })).roles]);
    const roles = [];
    for (const role of (await client.call(auth.roleList, {})).roles)
      if (role !== "root") roles.push([role, (await client.call(auth.roleGet, { role })).perm]);
    const pairs = kvs.map((kv) => ({
      ...kv,
      key: toByteString(kv.key),
      value: toByteString(kv.value),
    }));
    return { revision: header?.revision, pairs, leases: new Set(leases), users, roles };
  }

  /** The names and passwords with which a login succeeds. */
  async tryPasswords(): Promise<readonly string[]> {
    await this.#client.call(auth.authEnable, {});
    const { users } = await this.#client.call(auth.userList, {});
    const logins: string[] = [];
    for (const name of users.filter((one) => one !== "root")) {
      for (const password of PASSWORDS) {
        try {
          await this.#client.call(auth.authenticate, { name, password });
          logins.push(`${name}:${password}`);
        } catch (error) {
          if (!isEtcdError(error, "authFailed")) logins.push(`${name}: ${String(error)}`);
        }
      }
    }
    return logins;
  }

  async close(): Promise<void> {
    await this.#client.close();
    await this.store.close();
  }

  async #addUser(name: string, role: string): Promise<void> {
    await this.#client.call(auth.userAdd, { name, password: PASSWORDS[0] });
    await this.#client.call(auth.roleAdd, { name: role });
    await this.#client.call(auth.userGrantRole, { user: name, role });
  }
}
