/**
 * Runs the real writer of a backup on a fast clock, with a change in each of its intervals. Only the
 * files that remain at the end reach the real storages, because a week has half a million others.
 */
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { type Clock, encodeUtf8 } from "@sagong/base";
import { encryptedFor } from "../backup/history/age-encryption.ts";
import { fileName, NONE, parseFileName } from "../backup/history/backup-files.ts";
import type { BackupStorage } from "../backup/history/backup-storage.ts";
import { ChangeWriter } from "../backup/history/change-writer.ts";
import type { EtcdClient } from "../client/etcd-client.ts";
import { Event, KeyValue } from "../gen/kv.ts";
import { BackupRecord } from "../gen/store.ts";

interface Simulation {
  /** A store at revision 2, which gives the only snapshot. */
  readonly client: EtcdClient;
  readonly storages: readonly BackupStorage[];
  readonly recipients: readonly string[];
  readonly seconds: number;
}

/** The key `busy` ends with the last revision as its value. */
export async function simulateBusyBackup(
  simulation: Simulation,
): Promise<{ readonly revision: number; readonly requests: number }> {
  const { client, storages, recipients, seconds } = simulation;
  const [model] = storages;
  if (!model) throw new Error("there is no storage");
  const { writeEveryMs } = model;
  const last = 2 + Math.ceil((seconds * 1_000) / writeEveryMs);
  let nowMs = 1;
  let requests = 0;
  const clock: Clock = {
    wallMs: () => nowMs,
    monotonicMs: () => nowMs,
    schedule: () => {
      throw new Error("the writer waits, although an interval has passed");
    },
  };
  const files = new Map<string, Uint8Array | undefined>();
  const storage: BackupStorage = {
    ...model,
    async write(name, content) {
      requests++;
      const { after = 0, revision = 0 } = parseFileName(name) ?? {};
      const mayRemain = revision - after > 1 || revision > last - 1_000;
      files.set(name, mayRemain ? await buffer(content) : undefined);
    },
    async remove(names) {
      requests++;
      for (const name of names) files.delete(name);
    },
  };
  const { signal } = new AbortController();
  const run = { owner: NONE, parent: NONE, id: "00000001" };
  const start = { run, revision: 2, mark: NONE };
  const messages = await Array.fromAsync(client.snapshot({}));
  const snapshot = Buffer.concat(messages.map(({ blob }) => blob));
  files.set(fileName({ ...start, kind: "db", after: 2, timeMs: nowMs }), snapshot);
  const options = { storage, recipients: [], clusterId: 1n, clock, signal, tell: console.log };
  const writer = new ChangeWriter(options, start);
  const key = encodeUtf8("busy");
  for (let revision = 3; revision <= last; revision++) {
    nowMs += writeEveryMs;
    const value = encodeUtf8(String(revision));
    const kv = KeyValue.create({
      key,
      value,
      createRevision: 3,
      modRevision: revision,
      version: 1,
    });
    const events = [Event.create({ kv })];
    await writer.append(BackupRecord.create({ timeMs: nowMs, revision, events }), signal);
  }
  await writer.close();
  const target = await encryptedFor(recipients, {
    ...storage,
    async write(name, content) {
      const bytes = await buffer(content);
      await Promise.all(storages.map((one) => one.write(name, Readable.from([bytes]), signal)));
    },
  });
  for (const [name, bytes] of files) {
    if (!bytes) throw new Error(`${name} was never merged`);
    await target.write(name, Readable.from([bytes]), signal);
  }
  return { revision: last, requests };
}
