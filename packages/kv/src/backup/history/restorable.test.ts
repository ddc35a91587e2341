import { expect, it } from "vitest";
import { BackupRecord } from "../../gen/store.ts";
import { findRestorable } from "./restorable.ts";

const SNAPSHOTS = [{ revision: 5, timeMs: 1_000 }];
const HEAD = BackupRecord.create({ clusterId: 1n, revision: 5 });
const record = (timeMs: number, revision: number): BackupRecord =>
  BackupRecord.create({ timeMs, revision });
const revisionAt = async (
  records: readonly BackupRecord[],
  atMs: number,
): Promise<number | undefined> =>
  (await findRestorable(SNAPSHOTS, [[HEAD, ...records]], atMs)).revisionAt;

it("cannot restore to a time at which the backup was not running and the store changed", async () => {
  const records = [record(2_000, 6), record(0, 9), record(5_000, 9), record(6_000, 10)];
  const times = [1_500, 2_000, 3_000, 4_999, 5_000, 6_000];
  expect(await Promise.all(times.map((at) => revisionAt(records, at)))).toEqual([
    5,
    6,
    undefined,
    undefined,
    9,
    10,
  ]);
  const { revisions } = await findRestorable(SNAPSHOTS, [[HEAD, ...records]]);
  expect(revisions).toEqual([{ from: 5, to: 10 }]);
});

it("can restore to a time in a long backup gap only if nothing changed during the gap", async () => {
  expect(await revisionAt([record(2_000, 6), record(900_000, 6)], 500_000)).toBe(6);
  expect(await revisionAt([record(2_000, 6), record(900_000, 7)], 500_000)).toBeUndefined();
});
