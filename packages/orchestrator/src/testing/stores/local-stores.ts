/**
 * Starts the members of a store as processes on loopback, with a relay between them. The guard of
 * their folder kills them when this process ends, however it ends.
 */
import { addAbortListener } from "node:events";
import { join } from "node:path";
import { type Clock, errorText, sleep } from "@sagong/base";
import { freePorts, IS_WINDOWS, realClock } from "@sagong/base/real";
import { connectStore, type MemberStatus, type StoreClient } from "@sagong/kv/public-client";
import { findOwnProgram } from "../../archive/program-files.ts";
import { openSelfCleaningFolder, type SelfCleaningFolder } from "../guarded-folder.ts";
import { findAgreedLeader } from "./agreed-leader.ts";
import { LocalMember } from "./local-member.ts";
import { MemberNetwork } from "./member-network.ts";
import type { Flags } from "./member-process.ts";
import { checkNumber, checkSettings, flagsOf, planMembers } from "./plan-members.ts";
import { type StoreMember, type Stores, StoresError, type StoresSettings } from "./stores.ts";

type Environment = Readonly<Record<string, string | undefined>>;

interface StartOptions {
  /** Interrupts the start. */
  readonly signal?: AbortSignal;
  /** Changes the addresses of each member. */
  readonly adaptFlags?: (flags: Flags) => Flags;
}

const ELECTION_TIMEOUT_MS = 1_000;
const STATUS_TIMEOUT_MS = 1_000;
const LEADER_POLL_MS = 20;
/** Time for all members to follow a leader after a start. Much longer than necessary. */
const SETTLE_LIMIT_MS = 60_000;
/** Another program may take a free port before its member listens. */
const START_ATTEMPTS_MAX = 3;
/** Go's HTTP client bypasses its proxy for loopback addresses and for `localhost` in lower case. */
const PROXIED_LOOPBACK = "LOCALHOST";

export async function openStores(
  settings: StoresSettings,
  env: Environment,
  options: StartOptions = {},
): Promise<LocalStores> {
  checkSettings(settings);
  for (let attempt = 1; ; attempt++) {
    const stores = new LocalStores(settings);
    try {
      await stores.start(await openSelfCleaningFolder(env), env, options);
      return stores;
    } catch (error) {
      await stores.stop();
      const isPortTaken = /already in use|EADDRINUSE/.test(errorText(error));
      if (!isPortTaken || attempt === START_ATTEMPTS_MAX) throw error;
    }
  }
}

export class LocalStores implements Stores {
  members: readonly LocalMember[] = [];
  endpoints: readonly string[] = [];
  readonly #settings: StoresSettings;
  readonly #clock: Clock = realClock();
  readonly #cleanUp = new AsyncDisposableStack();
  readonly #clients = new Set<StoreClient>();
  readonly #statusClients = new Map<StoreMember, StoreClient>();
  #network: MemberNetwork | undefined;
  #isStarted = false;
  #crash: Error | undefined;
  #stopped: Promise<void> | undefined;

  constructor(settings: StoresSettings) {
    this.#settings = settings;
  }

  /** Also for links that are slow, or stalled in one direction. */
  get network(): MemberNetwork {
    if (this.#stopped || !this.#network) throw new StoresError("The store is stopped");
    return this.#network;
  }

  async start(
    folder: SelfCleaningFolder,
    env: Environment,
    { signal, adaptFlags }: StartOptions,
  ): Promise<void> {
    this.defer(() => folder.remove());
    const { members = 3, electionTimeoutMs = ELECTION_TIMEOUT_MS, program } = this.#settings;
    const command = program === undefined ? ownCommand() : [program].flat();
    const ports = await freePorts(2 * members);
    const plans = planMembers(folder.path, ports, program && PROXIED_LOOPBACK);
    const network = await MemberNetwork.open(plans);
    this.#network = network;
    this.defer(() => network.close());
    this.members = plans.map(({ name, clientPort, flags }, i) => {
      const variables = {
        ...withoutStoreSettings(env),
        ...network.environmentOf(name),
        SAGONG_ROOT: join(folder.path, name), // The guard finds the process by this variable.
        SAGONG_SUPERVISED: "1",
      };
      return new LocalMember({
        name,
        endpoint: `http://127.0.0.1:${clientPort}`,
        flags: {
          ...(adaptFlags?.(flags) ?? flags),
          "election-timeout": electionTimeoutMs,
          "heartbeat-interval": Math.floor(electionTimeoutMs / 10),
          ...flagsOf(this.#settings, i),
        },
        // On Windows, a process that is not detached ends with its parent.
        launch: { command, env: variables, detached: !IS_WINDOWS },
        network,
        clock: this.#clock,
        connect: (endpoint) => this.#connect([endpoint]),
        onCrash: (member, error) => this.#reportCrash(member, error),
      });
    });
    this.endpoints = this.members.map(({ endpoint }) => endpoint);
    this.defer(() => Promise.all(this.members.map((member) => member.close())));
    this.defer(() => Promise.all([...this.#clients].map((client) => client.close())));
    signal?.throwIfAborted();
    using _interruption = signal && addAbortListener(signal, () => void this.stop());
    await this.heal();
    if (members > 1 && (await network.listCallers()).length < members) {
      throw new StoresError(
        `Cannot isolate members of ${command[0]}: expected a program that uses HTTP_PROXY for its peers, as etcd does`,
      );
    }
    await this.setDelay(this.#settings.delayMs ?? 0);
    this.#isStarted = true;
  }

  /** Adds a step to `stop()`. The last one runs first. */
  defer(step: () => unknown): void {
    this.#cleanUp.defer(async () => void (await step()));
  }

  client(): StoreClient {
    return this.#connect(this.endpoints);
  }

  async leader(options: { readonly timeoutMs?: number | undefined } = {}): Promise<StoreMember> {
    const { electionTimeoutMs = ELECTION_TIMEOUT_MS } = this.#settings;
    const { timeoutMs = 10_000 + 5 * electionTimeoutMs } = options;
    checkNumber("timeoutMs", timeoutMs);
    return this.#waitForLeader(Math.floor(this.members.length / 2) + 1, timeoutMs);
  }

  async heal(): Promise<void> {
    await Promise.all(this.members.map((member) => member.heal()));
    const { electionTimeoutMs = ELECTION_TIMEOUT_MS } = this.#settings;
    await this.#waitForLeader(this.members.length, SETTLE_LIMIT_MS + 5 * electionTimeoutMs);
  }

  async setDelay(delayMs: number): Promise<void> {
    checkNumber("delayMs", delayMs);
    await this.network.setLinks(() => ({ delayMs }));
  }

  stop(): Promise<void> {
    this.#stopped ??= this.#cleanUp.disposeAsync();
    return this.#stopped;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  #connect(endpoints: readonly string[]): StoreClient {
    if (this.#stopped) throw new StoresError("The store is stopped");
    const client = connectStore({ endpoints });
    this.#clients.add(client);
    return client;
  }

  #reportCrash(member: StoreMember, error: Error): void {
    this.#crash = error;
    if (!this.#isStarted) return; // The start fails with this error.
    if (this.#settings.onCrash) this.#settings.onCrash(member, error);
    else process.emitWarning(`The store member ${error.message}`, "SagongWarning");
  }

  async #waitForLeader(needed: number, timeoutMs: number): Promise<StoreMember> {
    const endMs = this.#clock.monotonicMs() + timeoutMs;
    for (;;) {
      if (this.#stopped) throw new StoresError("The store is stopped");
      const isHopeless = this.members.filter(({ state }) => state !== "crashed").length < needed;
      if (this.#crash && isHopeless) throw this.#crash;
      const answers = await Promise.all(this.members.map((member) => this.#ask(member)));
      const views = answers.map((answer) => (typeof answer === "string" ? undefined : answer));
      const leader = this.members[findAgreedLeader(views, needed) ?? -1];
      if (leader && !this.#faultOf(leader)) return leader;
      if (this.#clock.monotonicMs() >= endMs) {
        const states = answers.map((answer, i) => `${this.members[i]?.name} ${describe(answer)}`);
        throw new StoresError(
          `No leader has ${needed} of ${answers.length} members after ${timeoutMs} ms: ${states.join(", ")}`,
        );
      }
      await sleep(this.#clock, LEADER_POLL_MS);
    }
  }

  /** Returns the member's status, or why it does not count. */
  async #ask(member: StoreMember): Promise<MemberStatus | string> {
    const fault = this.#faultOf(member);
    if (fault) return `is ${fault}`;
    const client = this.#statusClients.getOrInsertComputed(member, () => member.client());
    return client.admin
      .status({ timeoutMs: STATUS_TIMEOUT_MS })
      .catch((error: unknown) => `does not answer (${errorText(error)})`);
  }

  #faultOf({ state, isIsolated }: StoreMember): string | undefined {
    if (state !== "running") return state;
    return isIsolated && this.members.length > 1 ? "isolated" : undefined;
  }
}

function describe(answer: MemberStatus | string): string {
  if (typeof answer === "string") return answer;
  if (answer.leader === undefined) return `knows no leader in term ${answer.term}`;
  return `${answer.isLeader ? "leads" : "follows"} in term ${answer.term}`;
}

function ownCommand(): readonly string[] {
  const { codeDir, entry } = findOwnProgram();
  return [process.execPath, join(codeDir, entry), "store"];
}

/** The user's variables for another store must not configure these members. */
function withoutStoreSettings(env: Environment): Environment {
  return Object.fromEntries(Object.entries(env).filter(([name]) => !name.startsWith("ETCD_")));
}
