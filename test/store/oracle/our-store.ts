/**
 * Our side of a comparison: one member as a process, and the ways to rebuild its state. After each
 * rebuild the store has one member again, which may be another process in another folder.
 */
import { realClock } from "@sagong/base/real";
import { freePorts } from "@sagong/base/testing";
import { loadStoreConfig, restoreMember, type StoreContents } from "@sagong/kv/backup";
import { type Channel, createChannel } from "@sagong/rpc";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { repositoryRoot } from "../../support/repository-root.ts";
import { type Flags, StoreProcess } from "../../support/store-process.ts";

const PROGRAM = join(repositoryRoot(), "test/store/oracle/start-member.ts");
/** The member truncates its log after this many entries, so that a new member needs a snapshot. */
export const LOG_ENTRIES = 200;

const OUTPUT_CHARACTERS = 3_000;

export interface OurStoreOptions {
  readonly dir: string;
  readonly flags: Flags;
  /** The name of a deliberate bug (mutant) that each member loads into its code. */
  readonly mutant: string | undefined;
}

export class OurStore {
  readonly #options: OurStoreOptions;
  /** All processes whose folders exist. */
  readonly #processes = new Set<StoreProcess>();
  #serving: { readonly member: StoreProcess; readonly channel: Channel } | undefined;
  #created = 0;

  constructor(options: OurStoreOptions) {
    this.#options = options;
  }

  get channel(): Channel {
    return this.#current.channel;
  }

  get endpoint(): string {
    return `http://${this.#current.member.endpoint}`;
  }

  /** The end of each member's log, for reports. */
  get output(): string {
    return [...this.#processes]
      .map(({ name, output }) => `${name} has said:\n${output.slice(-OUTPUT_CHARACTERS)}`)
      .join("\n");
  }

  async start(): Promise<void> {
    await this.#startServing(await this.#create());
  }

  async stop(): Promise<void> {
    await this.#serving?.channel.close();
    this.#serving = undefined;
    await this.removeOtherMembers();
  }

  async restart(signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    const { member, channel } = this.#current;
    await channel.close();
    const exit = await member.end(signal);
    if (signal === "SIGTERM" && exit !== 0) {
      throw new Error(`The member has ended with ${exit}, expected 0:\n${member.output}`);
    }
    await this.#startServing(member);
  }

  /** Replaces the member by one whose folder is restored from a backup. */
  async restore(contents: StoreContents): Promise<void> {
    const member = await this.#create();
    const loaded = loadStoreConfig(
      Object.entries(member.flags).map(([flag, value]) => `--${flag}=${value}`),
      {},
    );
    if (loaded.kind !== "config")
      throw new Error(`The member's flags give ${loaded.kind}, expected a configuration`);
    await restoreMember(contents, { config: loaded.config, clock: realClock(), bumpRevision: 0 });
    await this.#startServing(member);
    await this.removeOtherMembers();
  }

  /** Creates a member that can join the cluster. It has not started. */
  async createJoiningMember(): Promise<StoreProcess> {
    const { flags } = this.#current.member;
    return await this.#create((own) => ({
      "initial-cluster": [flags, own]
        .map((one) => `${one["name"]}=${one["listen-peer-urls"]}`)
        .join(","),
      "initial-cluster-state": "existing",
      // The strict check would refuse to remove the old member for five seconds after the new one
      // has joined.
      "strict-reconfig-check": "false",
    }));
  }

  /** Sends all further requests to this running member. */
  async switchTo(member: StoreProcess): Promise<void> {
    await this.#serving?.channel.close();
    this.#serving = { member, channel: createChannel({ endpoint: `http://${member.endpoint}` }) };
  }

  /** Ends the members that do not serve, and removes their folders. */
  async removeOtherMembers(): Promise<void> {
    for (const member of this.#processes) {
      if (member === this.#serving?.member) continue;
      await member.end("SIGKILL");
      rmSync(member.dataDir, { recursive: true, force: true });
      this.#processes.delete(member);
    }
  }

  get #current(): { readonly member: StoreProcess; readonly channel: Channel } {
    if (!this.#serving) throw new Error("Our store has not started");
    return this.#serving;
  }

  async #startServing(member: StoreProcess): Promise<void> {
    await member.start();
    await this.switchTo(member);
  }

  async #create(more: (own: Flags) => Flags = () => ({})): Promise<StoreProcess> {
    const { dir, flags, mutant } = this.#options;
    const name = `m${++this.#created}`;
    const [client, peer] = await freePorts(2);
    const [endpoint, peerUrl] = [`127.0.0.1:${client}`, `http://127.0.0.1:${peer}`];
    const own = {
      name,
      "data-dir": join(dir, name),
      "listen-client-urls": `http://${endpoint}`,
      "advertise-client-urls": `http://${endpoint}`,
      "listen-peer-urls": peerUrl,
      "initial-advertise-peer-urls": peerUrl,
      "initial-cluster": `${name}=${peerUrl}`,
      "snapshot-count": LOG_ENTRIES / 2,
      "snapshot-catchup-entries": LOG_ENTRIES / 2,
      ...flags,
    };
    const prefix = mutant === undefined ? [] : ["env", `SAGONG_MUTANT=${mutant}`];
    const member = new StoreProcess(name, endpoint, { ...own, ...more(own) }, { prefix });
    member.program = PROGRAM;
    this.#processes.add(member);
    return member;
  }
}
