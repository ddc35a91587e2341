/**
 * A store member in this process that restarts after it has stopped itself, like one in its own
 * process under the supervisor. In the meantime, calls fail with the reason.
 *
 * The stopped member is closed before the next one starts, because both use the same folder and
 * ports.
 */
import { type Clock, errorText } from "@sagong/base";
import type { RunningStore } from "@sagong/kv";
import {
  type Channel,
  createSwitchedChannel,
  NO_CONNECTION,
  RpcError,
  StatusCode,
} from "@sagong/rpc";
import { RestartBackoff } from "./restart-backoff.ts";

export type KeptMember = Pick<RunningStore, "memoryChannel" | "onFatal" | "close">;

export interface RestartingStoreOptions {
  readonly name: string;
  readonly clock: Clock;
  /** Prints one sentence about the member for the user. */
  readonly report: (message: string) => void;
  readonly obstacle?: ((part: string) => string | undefined) | undefined;
  readonly start: () => Promise<KeptMember>;
}

export class RestartingStore {
  readonly #options: RestartingStoreOptions;
  readonly #restarts: RestartBackoff;
  #store: KeptMember | undefined;
  #current: Channel | RpcError = new RpcError(StatusCode.unavailable, "it has not started");
  /** Serializes starts and stops. */
  #work: Promise<void> = Promise.resolve();
  #isClosed = false;

  private constructor(options: RestartingStoreOptions) {
    this.#options = options;
    this.#restarts = new RestartBackoff({
      ...options,
      start: () => {
        this.#work = this.#work.then(() => this.#startAgain());
      },
    });
  }

  /** Rejects if the first start of the member fails. */
  static async start(options: RestartingStoreOptions): Promise<RestartingStore> {
    const kept = new RestartingStore(options);
    await kept.#start();
    return kept;
  }

  /** A channel to the member that is running when a call begins. */
  memoryChannel(): Channel {
    return createSwitchedChannel(() => this.#current);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#restarts.cancel();
    await this.#work;
    await this.#store?.close();
  }

  async #start(): Promise<void> {
    this.#restarts.onStarted();
    const store = await this.#options.start();
    this.#store = store;
    this.#current = store.memoryChannel();
    store.onFatal((error) => this.#onStopped(error));
  }

  #onStopped(error: unknown): void {
    const { name, report } = this.#options;
    const how = `${name} stopped because ${errorText(error)}`;
    const channel = this.#current;
    const store = this.#store;
    this.#store = undefined;
    // Clients conclude from this text that nothing was sent, and try another member.
    this.#current = new RpcError(StatusCode.unavailable, `${NO_CONNECTION}: ${how}`);
    this.#work = this.#work
      .then(async () => {
        if (!(channel instanceof RpcError)) await channel.close();
        await store?.close();
      })
      .catch((why: unknown) => report(`${name} did not stop cleanly: ${errorText(why)}`));
    if (!this.#isClosed) this.#restarts.onExit(how);
  }

  async #startAgain(): Promise<void> {
    if (this.#isClosed) return;
    try {
      await this.#start();
    } catch (error) {
      this.#onStopped(error);
    }
  }
}
