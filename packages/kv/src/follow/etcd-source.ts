/**
 * The etcd that a store follows. This module asks it through etcd's client API, and hides the
 * differences between etcd 3.4 and later releases. Only `setFence` changes anything there.
 */
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { Clock } from "@sagong/base";
import { RpcError, StatusCode } from "@sagong/rpc";
import { SnapshotContents } from "../backup/snapshot-contents.ts";
import { SnapshotFile } from "../backup/snapshot-file.ts";
import { createEtcdClient } from "../client/create-etcd-client.ts";
import { CompactedError, type EtcdClient, type WatchBatch } from "../client/etcd-client.ts";
import { EtcdError, type EtcdErrorCode } from "../client/etcd-error.ts";
import type { FollowSettings } from "../config/flags/follow.ts";
import { readFlagFile } from "../config/read-flag-file.ts";
import { saveSnapshot } from "../disk/save-snapshot.ts";
import type { KeyValue } from "../gen/kv.ts";
import {
  AlarmAction,
  AlarmType,
  AuthService,
  MaintenanceService,
  ResponseHeader,
} from "../gen/rpc.ts";
import type { AuthState, CopiedUsers } from "../gen/store.ts";
import { describeUsers, type UserDescription } from "./describe-users.ts";
import { ALL, RESPONSE_BYTES_MAX, watchAllKeys } from "./watch-all-keys.ts";

/** A key that hardly exists, for requests whose header or error is of interest. */
const PROBE_KEY = new Uint8Array(1);
/** etcd reads its whole database for a hash. */
const HASH_TIMEOUT_MS = 10 * 60_000;
/** Number of concurrent requests for the TTLs of leases. */
const LEASE_REQUESTS_MAX = 64;

export interface SourceHash {
  readonly hash: number;
  readonly revision: number;
  /** 0 if the source was never compacted. */
  readonly compactRevision: number;
}

export class EtcdSource {
  readonly urls: readonly string[];
  readonly #client: EtcdClient;
  readonly #snapshotPath: string;
  /** Settles when the snapshot file is no longer in use. */
  #snapshotUse: Promise<unknown> = Promise.resolve();

  /** Throws if a file of `settings` cannot be read. Snapshots are kept in `dataDir` for a while. */
  constructor(
    { urls, user, passwordFile, caFile, certFile, keyFile }: FollowSettings,
    { clock, dataDir }: { readonly clock: Clock; readonly dataDir: string },
  ) {
    const password = readFlagFile("--follow-password-file", passwordFile)?.replace(/\r?\n$/, "");
    const tls = {
      ca: readFlagFile("--follow-cacert", caFile),
      cert: readFlagFile("--follow-cert", certFile),
      key: readFlagFile("--follow-key", keyFile),
    };
    this.urls = urls;
    this.#snapshotPath = join(dataDir, "followed.db");
    this.#client = createEtcdClient(
      {
        endpoints: urls,
        maxResponseBytes: RESPONSE_BYTES_MAX,
        user: user === undefined ? undefined : { name: user, password: password ?? "" },
        ...((caFile ?? certFile) === undefined ? {} : { tls }),
      },
      { clock },
    );
  }

  /** The header of a linearizable read. Its revision includes every acknowledged write. */
  async header(signal: AbortSignal | undefined): Promise<ResponseHeader> {
    const { header } = await this.#client.range({ key: PROBE_KEY, countOnly: true }, { signal });
    return header ?? ResponseHeader.create();
  }

  async version(signal: AbortSignal): Promise<string> {
    return (await this.#client.status({ signal })).version;
  }

  async countKeys(revision: number, signal: AbortSignal): Promise<number> {
    return (await this.#client.range({ ...ALL, revision, countOnly: true }, { signal })).count;
  }

  /** Reads all keys in one request, so count them first. */
  async pairs(revision: number, signal: AbortSignal): Promise<readonly KeyValue[]> {
    return (await this.#client.range({ ...ALL, revision }, { signal })).kvs;
  }

  /** Yields whole revisions of all keys. Continues after a broken connection. */
  watchFrom(startRevision: number, signal: AbortSignal): AsyncIterable<WatchBatch> {
    return watchAllKeys(this.#client, startRevision, signal);
  }

  /** The source's compacted revision, if it is later than `known`. Otherwise `known`. */
  async compactRevision(known: number, signal: AbortSignal): Promise<number> {
    const revision = Math.max(known, 1);
    const read = this.#client.range({ key: PROBE_KEY, countOnly: true, revision }, { signal });
    if (!(await isRefused(read, "compacted"))) return known;
    // Only the refusal of a watch tells the compacted revision without reading all data.
    const watch = this.#client.watch({ key: PROBE_KEY, startRevision: revision, signal });
    try {
      for await (const _batch of watch) break;
    } catch (error) {
      if (!(error instanceof CompactedError)) throw error;
      return error.compactRevision;
    }
    return known;
  }

  async hash(signal: AbortSignal): Promise<SourceHash> {
    const answer = await this.#client.hashKv({}, { signal, timeoutMs: HASH_TIMEOUT_MS });
    // etcd 3.4 reports the hashed revision only in the header.
    const revision = answer.hashRevision || (answer.header?.revision ?? 0);
    return { hash: answer.hash, revision, compactRevision: Math.max(0, answer.compactRevision) };
  }

  /** The ids of all leases, including every acknowledged one. */
  async leaseIds(signal: AbortSignal): Promise<ReadonlySet<bigint>> {
    for (;;) {
      // An etcd member lists the leases that it has applied. The read makes it catch up first.
      const { memberId } = await this.header(signal);
      const { header, leases } = await this.#client.leaseLeases({ signal });
      if (header?.memberId === memberId) return new Set(leases.map(({ id }) => id));
    }
  }

  /** The granted TTLs in seconds. Leases that no longer exist are left out. */
  async leaseTtls(ids: readonly bigint[], signal: AbortSignal): Promise<Map<bigint, number>> {
    const ttls = new Map<bigint, number>();
    const ask = async (id: bigint): Promise<void> => {
      const { grantedTtl } = await this.#client.leaseTimeToLive({ id }, { signal });
      if (grantedTtl > 0) ttls.set(id, grantedTtl);
    };
    for (let at = 0; at < ids.length; at += LEASE_REQUESTS_MAX) {
      await Promise.all(ids.slice(at, at + LEASE_REQUESTS_MAX).map(ask));
    }
    return ttls;
  }

  /** Undefined for etcd 3.4, which does not count the changes of users for its clients. */
  async authState(signal: AbortSignal): Promise<AuthState | undefined> {
    try {
      const status = await this.#client.call(AuthService.methods.authStatus, {}, { signal });
      return { enabled: status.enabled, revision: status.authRevision, hashesMayDiffer: false };
    } catch (error) {
      if (error instanceof RpcError && error.code === StatusCode.unimplemented) return undefined;
      throw error;
    }
  }

  /** All that etcd 3.4 tells about its users and roles, as `describeUsers` formats it. */
  async describeUsers(signal: AbortSignal): Promise<string> {
    const { userList, userGet, roleList, roleGet, authenticate } = AuthService.methods;
    const [client, options] = [this.#client, { signal }];
    const users: UserDescription["users"][number][] = [];
    for (const name of (await client.call(userList, {}, options)).users) {
      users.push({ name, roles: (await client.call(userGet, { name }, options)).roles });
    }
    const roles: UserDescription["roles"][number][] = [];
    for (const name of (await client.call(roleList, {}, options)).roles) {
      roles.push({ name, permissions: (await client.call(roleGet, { role: name }, options)).perm });
    }
    if (users.length === 0) return describeUsers({ isEnabled: false, users, roles });
    // A login without a name fails in any case. Its error tells whether authentication is enabled.
    const login = client.call(authenticate, { name: "", password: "" }, options);
    const isEnabled = await isRefused(login, "authFailed").catch((error: unknown) => {
      if (hasReason(error, "authNotEnabled")) return false;
      throw error;
    });
    return describeUsers({ isEnabled, users, roles });
  }

  /** Downloads a whole snapshot, because no other call returns the hashes of passwords. */
  users(signal: AbortSignal): Promise<CopiedUsers> {
    return this.withSnapshot(signal, async (contents) => ({
      state: contents.authState(),
      users: contents.users(),
      roles: contents.roles(),
    }));
  }

  /** Downloads a snapshot, and deletes its file after `use`. Concurrent calls take turns. */
  withSnapshot<T>(
    signal: AbortSignal | undefined,
    use: (contents: SnapshotContents) => Promise<T>,
  ): Promise<T> {
    const download = async (): Promise<T> => {
      try {
        // The member that answers this read is current, and also sends the snapshot.
        await this.header(signal);
        await saveSnapshot(this.#client.snapshot({ signal }), this.#snapshotPath);
        await using file = await SnapshotFile.open(this.#snapshotPath);
        return await use(new SnapshotContents(file.database));
      } finally {
        await rm(this.#snapshotPath, { force: true });
      }
    };
    const result = this.#snapshotUse.then(download, download);
    this.#snapshotUse = result;
    return result;
  }

  /**
   * Raises or disarms a CORRUPT alarm. While there is one, every member of an etcd refuses all
   * changes of keys and leases, also after a restart. NOSPACE would still allow deletions.
   */
  async setFence(memberId: bigint, isOn: boolean): Promise<void> {
    const action = isOn ? AlarmAction.ACTIVATE : AlarmAction.DEACTIVATE;
    await this.#client.call(MaintenanceService.methods.alarm, {
      action,
      memberId,
      alarm: AlarmType.CORRUPT,
    });
    // The write below proves the result. It has no effect, because no lease has this random id.
    const isFenced = await isRefused(this.#client.leaseRevoke(memberId), "corrupt").catch(
      (error: unknown) => {
        if (hasReason(error, "leaseNotFound")) return false;
        throw error;
      },
    );
    if (isFenced === isOn) return;
    throw new Error(
      isOn
        ? "it accepts writes in spite of the alarm"
        : "it has another CORRUPT alarm, perhaps of an interrupted promotion",
    );
  }

  /** Removes the download of a member that was killed. Call it before the first download. */
  async removeLeftovers(): Promise<void> {
    for (const suffix of ["", ".part"]) await rm(this.#snapshotPath + suffix, { force: true });
  }

  close(): Promise<void> {
    return this.#client.close();
  }
}

/** Resolves with false if the call succeeds. Rejects if it fails for another reason. */
async function isRefused(call: Promise<unknown>, reason: EtcdErrorCode): Promise<boolean> {
  try {
    await call;
    return false;
  } catch (error) {
    if (hasReason(error, reason)) return true;
    throw error;
  }
}

function hasReason(error: unknown, reason: EtcdErrorCode): boolean {
  return error instanceof EtcdError && error.reason === reason;
}
