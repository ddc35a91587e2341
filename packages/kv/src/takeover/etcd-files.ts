/**
 * The files of an etcd member. Nothing here changes them.
 *
 *     member/snap/db                  the database
 *     member/snap/TERM-INDEX.snap     Raft snapshots, with the members
 *     member/wal/SEQUENCE-INDEX.wal   the log, or in --wal-dir; INDEX is a segment's first entry
 */
import { existsSync } from "node:fs";
import { mkdtempDisposable, readdir, readFile, symlink } from "node:fs/promises";
import { basename, join, resolve } from "node:path";
import { crc32c } from "@sagong/base";
import { MessageDecodeError } from "@sagong/rpc/message";
import { levelDatabases } from "../backend/level-databases.ts";
import { isLocked } from "../disk/node-member-disk.ts";
import { RaftSnapshot, SnapFile, WalSnapshot } from "../gen/takeover.ts";
import { EtcdLog } from "./etcd-log.ts";
import type { EtcdData } from "./plan-takeover.ts";
import { TakeoverRefusal } from "./takeover-refusal.ts";
import { WalReader } from "./wal-reader.ts";

const NUMBERED = /^[0-9a-f]{16}-([0-9a-f]{16})\.\w+$/;
/** Nothing is written to the database that holds the lock. */
const LOCK_BUFFER_BYTES = 64 * 1024;

export class EtcdFiles {
  readonly database: string;
  readonly walDir: string;
  readonly #member: string;

  constructor(member: string, walDir: string = join(member, "wal")) {
    this.#member = member;
    this.database = join(member, "snap", "db");
    this.walDir = walDir;
  }

  /**
   * Reads the log from the last snapshot that the database includes. A killed etcd may leave a part
   * of a snapshot file, which its log does not mention yet. An earlier snapshot then replaces it.
   */
  async readLog(appliedIndex: number): Promise<Pick<EtcdData, "snapshot" | "log">> {
    const snapshots = await listNumbered(join(this.#member, "snap"), ".snap");
    let snapshot: RaftSnapshot | undefined;
    let skipped: string | undefined;
    for (const path of snapshots.filter((one) => indexOf(one) <= appliedIndex).toReversed()) {
      snapshot = decodeSnapshot(await readFile(path));
      if (snapshot) break;
      skipped = path;
    }
    const log = new EtcdLog(snapshot?.position ?? WalSnapshot.create(), appliedIndex);
    const segments = await listNumbered(this.walDir, ".wal");
    const first = segments.findLastIndex((path) => indexOf(path) <= log.start.index);
    if (first < 0) throw new TakeoverRefusal(`${this.walDir} lacks entry ${log.start.index + 1}`);
    const reader = new WalReader();
    for (const path of segments.slice(first)) {
      const segment = { path, bytes: await readFile(path), isLast: path === segments.at(-1) };
      for (const record of reader.records(segment)) log.add(record);
    }
    if (skipped !== undefined && indexOf(skipped) <= (log.snapshotIndex ?? 0)) {
      throw new TakeoverRefusal(`${skipped} is damaged`);
    }
    return { snapshot, log };
  }

  /** Returns a text that changes with each record that etcd writes. Undefined if there is no log. */
  async readLogEnd(): Promise<string | undefined> {
    const path = (await listNumbered(this.walDir, ".wal")).at(-1);
    if (path === undefined) return undefined;
    const reader = new WalReader();
    const records = reader.records({ path, bytes: await readFile(path), isLast: true });
    while (!records.next().done);
    return `${basename(path)} ${reader.crc}`;
  }

  /**
   * Takes the lock that a running etcd has on its last segment, also in another container. Node.js
   * has no file locks, but LevelDB locks its file `LOCK`, which is a link to the segment here. The
   * lock ends early if this process closes the segment, so `action` cannot rely on it after a read.
   */
  async withLock<Result>(action: () => Promise<Result>): Promise<Result> {
    const last = (await listNumbered(this.walDir, ".wal")).at(-1);
    if (last === undefined) {
      const advice = "If etcd ran with --wal-dir, give the same flag";
      throw new TakeoverRefusal(`${this.walDir} holds no log of etcd`, advice);
    }
    await using temporary = await mkdtempDisposable(join(this.#member, "sagong.lock-"));
    const folder = temporary.path;
    await symlink(resolve(last), join(folder, "LOCK"));
    const lock = await levelDatabases
      .open(folder, { writeBufferBytes: LOCK_BUFFER_BYTES })
      .catch((error: unknown) => {
        if (!isLocked(error)) throw error;
        throw new TakeoverRefusal(`another process has locked ${last}`, "Stop etcd first");
      });
    try {
      return await action();
    } finally {
      await lock.close();
    }
  }
}

/** Returns the paths from the oldest file to the newest. */
async function listNumbered(folder: string, extension: string): Promise<readonly string[]> {
  const names = existsSync(folder) ? await readdir(folder) : [];
  const found = names.filter((name) => NUMBERED.test(name) && name.endsWith(extension));
  return found.toSorted().map((name) => join(folder, name));
}

function indexOf(path: string): number {
  return Number.parseInt(NUMBERED.exec(basename(path))?.[1] ?? "", 16);
}

/** Returns undefined if the file is incomplete or damaged. */
function decodeSnapshot(bytes: Uint8Array): RaftSnapshot | undefined {
  try {
    const { crc, data } = SnapFile.decode(bytes);
    return data.length > 0 && crc32c(data) === crc ? RaftSnapshot.decode(data) : undefined;
  } catch (error) {
    if (error instanceof MessageDecodeError) return undefined;
    throw error;
  }
}
