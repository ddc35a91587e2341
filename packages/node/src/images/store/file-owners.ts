/**
 * Names the owners of a store's locks, holds and unfinished files, and tells whether they still work.
 *
 * A process id can do neither: containers share a store, and processes in different PID namespaces
 * can have the same id and cannot see each other. An owner's id therefore has a random part. On
 * Linux, an owner also listens on a Unix socket in the store, which the kernel closes with the process.
 */
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { lstat, readdir, rm } from "node:fs/promises";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { type Clock, delay, hasCode, ifExists } from "@sagong/base";
import {
  identifyProcess,
  IS_LINUX,
  isSameProcess,
  type ProcessIdentity,
  tryLockFile,
} from "@sagong/base/real";

export interface FileOwner {
  /** `PID.NUMBER`. Earlier versions expect this form in the names of files. */
  readonly id: string;
  /** Call it after the last use of the owner's files. */
  close(): void;
}

/** Content of a lock or hold. Earlier versions write and read only the process. */
export interface OwnerRecord extends Partial<ProcessIdentity> {
  readonly owner?: string;
}

export interface LockWait {
  readonly pollMs: number;
  readonly limitMs: number;
  /** Called each time that the lock is found taken. May throw to end the wait. */
  readonly onBusy?: () => void;
}

/** Most locks are held while an index is changed or unused files are removed. */
const SHORT_WAIT: LockWait = { pollMs: 5, limitMs: 60_000 };
const SOCKET = "owner.";
const RANDOM_MAX = 2 ** 48 - 1;
/** A new socket refuses connections until it listens, so young sockets are never removed. */
const YOUNG_MS = 60_000;

/** Ids of this process's open owners. */
const ownIds = new Set<string>();

export class FileOwners {
  readonly #dir: string;

  /** `dir` holds the sockets, and must exist. */
  constructor(dir: string) {
    this.#dir = dir;
  }

  async open(): Promise<FileOwner> {
    const id = `${process.pid}.${randomInt(RANDOM_MAX)}`;
    const closeSocket = IS_LINUX ? await this.#listen(id) : undefined;
    ownIds.add(id);
    return {
      id,
      close: () => {
        if (ownIds.delete(id)) closeSocket?.();
      },
    };
  }

  /** Runs `action` with the folder's lock. Rejects if another process holds it for too long. */
  async withLock<T>(
    clock: Clock,
    action: () => Promise<T>,
    wait: LockWait = SHORT_WAIT,
  ): Promise<T> {
    using cleanUp = new DisposableStack();
    const { id } = cleanUp.adopt(await this.open(), (owner) => owner.close());
    const untilMs = clock.monotonicMs() + wait.limitMs;
    // A probe is asynchronous, so a holder counts as alive until the next try.
    const dead = new Set<string | undefined>();
    let holder: OwnerRecord = {};
    const isAlive = (found: OwnerRecord): boolean => {
      holder = found;
      return !dead.has(found.owner);
    };
    for (;;) {
      const release = tryLockFile(join(this.#dir, "lock"), { id, fields: { owner: id }, isAlive });
      if (release) {
        cleanUp.defer(release);
        return await action();
      }
      if (await this.isAlive(holder)) wait.onBusy?.();
      else dead.add(holder.owner);
      if (clock.monotonicMs() > untilMs) {
        throw new Error(
          `${this.#dir} has been in use by process ${holder.pid} for ${wait.limitMs / 1_000} s`,
        );
      }
      await delay(clock, wait.pollMs);
    }
  }

  /** An owner without a socket is judged by its process. */
  async isAlive({ owner, pid, startTime }: OwnerRecord): Promise<boolean> {
    const known = owner === undefined ? undefined : ownIds.has(owner) || (await this.#probe(owner));
    if (known !== undefined) return known;
    if (pid !== undefined && startTime !== undefined) return isSameProcess({ pid, startTime });
    if (owner === undefined) return false;
    const named = Number.parseInt(owner, 10);
    return named !== process.pid && identifyProcess(named) !== undefined;
  }

  /** Removes the sockets of killed processes. */
  async removeDeadSockets(nowMs: number): Promise<void> {
    for (const name of await readdir(this.#dir)) {
      if (!name.startsWith(SOCKET)) continue;
      const path = join(this.#dir, name);
      const { mtimeMs = nowMs } = (await ifExists(lstat(path))) ?? {};
      if (nowMs - mtimeMs > YOUNG_MS && (await this.#probe(name.slice(SOCKET.length))) === false)
        await rm(path, { force: true });
    }
  }

  /** Resolves with the function that removes the socket, or undefined if there can be no socket. */
  async #listen(id: string): Promise<(() => void) | undefined> {
    const folder = openSync(this.#dir, "r");
    const server = createServer((socket) => socket.destroy()).unref();
    try {
      server.listen({ path: socketPath(folder, id), exclusive: true, writableAll: true });
      await once(server, "listening");
    } catch (error) {
      closeSync(folder);
      if (hasCode(error, "EMFILE") || hasCode(error, "ENFILE")) throw error;
      // Some file systems have no sockets. A full or read-only one fails at the caller's next write.
      return undefined;
    }
    // A failed accept does no harm: the kernel has already answered the probe.
    server.on("error", () => {});
    return () => {
      server.close(); // This removes the socket's file at once, through the open folder.
      closeSync(folder);
    };
  }

  /** Whether the owner listens. Undefined if it has no socket. */
  async #probe(id: string): Promise<boolean | undefined> {
    if (!IS_LINUX) return undefined;
    const folder = openSync(this.#dir, "r");
    const socket = connect(socketPath(folder, id));
    try {
      await once(socket, "connect");
      return true;
    } catch (error) {
      // Other errors, such as the full queue of a busy owner, do not prove that the owner is dead.
      return hasCode(error, "ENOENT") ? undefined : !hasCode(error, "ECONNREFUSED");
    } finally {
      socket.destroy();
      closeSync(folder);
    }
  }
}

export function formatOwnerRecord({ id }: FileOwner): string {
  return JSON.stringify({ ...identifyProcess(process.pid), owner: id } satisfies OwnerRecord);
}

/** The path of a socket has at most 107 bytes. This one is short, wherever the store is. */
function socketPath(folder: number, id: string): string {
  return `/proc/self/fd/${folder}/${SOCKET}${id}`;
}
