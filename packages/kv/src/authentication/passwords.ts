/**
 * Stores passwords as bcrypt hashes, as in etcd's snapshot files. A hash deliberately takes about
 * 60 ms of a core. Hashes run in Node's thread pool, which also syncs the log, so only a few may
 * run at the same time.
 */
import type Bcrypt from "bcrypt";
import { RpcError, StatusCode } from "@sagong/rpc";
import { StoreError } from "../errors/store-error.ts";

/** bcrypt ignores all further bytes. */
const PASSWORD_BYTES_MAX = 72;
/** Maximum number of hashes that run at the same time. Node's thread pool has four threads. */
const RUNNING_MAX = 2;
/** Maximum number of waiting hashes: about half a minute of work on two cores. */
const WAITING_MAX = 1_000;

export class Passwords {
  readonly #cost: number;
  #running = 0;
  readonly #waiting: (() => void)[] = [];

  constructor(cost: number) {
    this.#cost = cost;
  }

  /** Rejects with `StoreError` if too many hashes are waiting, or with `RpcError` if the password is too long. */
  async hash(password: string): Promise<string> {
    const bytes = Buffer.byteLength(password);
    if (bytes > PASSWORD_BYTES_MAX) {
      throw new RpcError(
        StatusCode.invalidArgument,
        `the password has ${bytes} bytes, expected at most ${PASSWORD_BYTES_MAX}`,
      );
    }
    return await this.#runLimited(
      async () => await (await loadBcrypt()).hash(password, this.#cost),
    );
  }

  async matches(password: string, hash: string): Promise<boolean> {
    if (Buffer.byteLength(password) > PASSWORD_BYTES_MAX) return false;
    return await this.#runLimited(async () => await (await loadBcrypt()).compare(password, hash));
  }

  async #runLimited<T>(work: () => Promise<T>): Promise<T> {
    if (this.#running >= RUNNING_MAX) {
      if (this.#waiting.length >= WAITING_MAX) throw new StoreError("tooManyRequests");
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    } else {
      this.#running++;
    }
    try {
      return await work();
    } finally {
      const next = this.#waiting.shift();
      if (next) next();
      else this.#running--;
    }
  }
}

/** Loaded on first use: most stores have no users. */
async function loadBcrypt(): Promise<typeof Bcrypt> {
  const { default: library } = await import("bcrypt");
  return library;
}
