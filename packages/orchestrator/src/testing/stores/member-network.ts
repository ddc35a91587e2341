/**
 * The network between local members. Its relay runs in a thread of its own, so that the members stay
 * connected while a test blocks, for example in `execFileSync("etcdctl")`.
 */
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { Mutex } from "@sagong/base";
import type { LinkQuality } from "./peer-relay.ts";
import type { Entrance, LinkChange, Peer } from "./relay-worker.ts";

const PROGRAM = new URL("./relay-worker.ts", import.meta.url);

export class MemberNetwork {
  readonly #worker: Worker;
  readonly #names: readonly string[];
  readonly #entrances: readonly Entrance[];
  readonly #isolated = new Set<string>();
  readonly #requests = new Mutex();

  static async open(peers: readonly Peer[]): Promise<MemberNetwork> {
    // A test runner may have flags that a worker refuses.
    const worker = new Worker(PROGRAM, { workerData: peers, execArgv: [] });
    const [entrances] = await once(worker, "message");
    return new MemberNetwork(worker, peers, entrances);
  }

  private constructor(worker: Worker, peers: readonly Peer[], entrances: readonly Entrance[]) {
    this.#worker = worker;
    this.#names = peers.map(({ name }) => name);
    this.#entrances = entrances;
  }

  /** The variables that send a member's calls to its peers through the relay. */
  environmentOf(name: string): Record<string, string> {
    const { socksPort, routes = [] } = this.#entrances[this.#names.indexOf(name)] ?? {};
    return {
      SAGONG_PEER_ROUTES: routes.map((route) => route.join("=")).join(),
      // For etcd. Go prefers the upper-case names.
      HTTP_PROXY: `socks5://127.0.0.1:${socksPort}`,
      NO_PROXY: "127.0.0.1",
    };
  }

  isIsolated(name: string): boolean {
    return this.#isolated.has(name);
  }

  async setIsolated(name: string, isIsolated: boolean): Promise<void> {
    if (isIsolated) this.#isolated.add(name);
    else this.#isolated.delete(name);
    await this.setLinks((from, to) => ({
      isStalled: this.isIsolated(from) || this.isIsolated(to),
    }));
  }

  /** Changes each direction of each link. Resolves when the change is in effect. */
  async setLinks(qualityOf: (from: string, to: string) => Partial<LinkQuality>): Promise<void> {
    const names = this.#names;
    await this.#send(
      names.flatMap((from) =>
        names.filter((to) => to !== from).map((to): LinkChange => [from, to, qualityOf(from, to)]),
      ),
    );
  }

  /** Names of the members that have called a peer through the relay. */
  listCallers(): Promise<readonly string[]> {
    return this.#send([]);
  }

  async close(): Promise<void> {
    await this.#requests.run(() => this.#worker.terminate());
  }

  #send(changes: readonly LinkChange[]): Promise<readonly string[]> {
    return this.#requests.run(async () => {
      this.#worker.postMessage(changes, []);
      return (await once(this.#worker, "message"))[0];
    });
  }
}
