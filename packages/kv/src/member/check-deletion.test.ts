import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { StatusCode } from "@sagong/rpc";
import { describe, expect, it, onTestFinished } from "vitest";
import { DiskBudget } from "../backend/disk-budget.ts";
import { levelDatabases } from "../backend/level-databases.ts";
import { DeleteRangeRequest, type RequestOp, TxnRequest } from "../gen/rpc.ts";
import { runAll } from "../mvcc/steps.ts";
import { StateFixture, text } from "../testing/state-fixture.ts";
import { checkDeletionsFit, rangeDeletionsIn, writeIfDeletionsFit } from "./check-deletion.ts";

const deletion = (key: string, rangeEnd = ""): DeleteRangeRequest =>
  DeleteRangeRequest.create({ key: text(key), rangeEnd: text(rangeEnd) });
const deleteOp = (value: DeleteRangeRequest): RequestOp => ({
  request: { kind: "requestDeleteRange", value },
});

/** The store has ten keys each with the prefixes a, b and c. The heap has room to delete 15. */
function setUp(): { fixture: StateFixture; check: (...all: DeleteRangeRequest[]) => () => void } {
  const fixture = new StateFixture();
  for (const prefix of "abc") for (let i = 0; i < 10; i++) fixture.put(`${prefix}${i}`, "");
  const heap = { limitBytes: 3_700, usedBytes: () => 0 };
  const { index } = fixture.store;
  return {
    fixture,
    check:
      (...all) =>
      () =>
        checkDeletionsFit(all, { index, heap }),
  };
}

describe("rangeDeletionsIn()", () => {
  it("finds the ranges in both branches and in nested transactions, and skips single keys", () => {
    const [first, nested, last] = [deletion("a", "b"), deletion("c", "\0"), deletion("b", "c")];
    const value = TxnRequest.create({ failure: [deleteOp(nested)] });
    const success: RequestOp[] = [
      deleteOp(first),
      deleteOp(deletion("x")),
      { request: { kind: "requestTxn", value } },
    ];
    const txn = TxnRequest.create({ success, failure: [deleteOp(last)] });
    expect(rangeDeletionsIn(txn)).toEqual([first, nested, last]);
  });
});

describe("checkDeletionsFit()", () => {
  it("accepts a range that fits, and refuses one more key", () => {
    const { check } = setUp();
    expect(check(deletion("a", "b5"))).not.toThrow();
    expect(check(deletion("a", "b6"))).toThrow(
      expect.objectContaining({ code: StatusCode.invalidArgument }),
    );
    expect(check(deletion("\0", "\0"))).toThrow(
      "range_end: the request would delete too many keys",
    );
  });

  it("adds up the ranges of one request", () => {
    expect(setUp().check(deletion("a", "b"), deletion("c", "\0"))).toThrow(
      "would delete too many keys",
    );
  });

  it("counts neither deleted keys nor a range that ends before its start", () => {
    const { fixture, check } = setUp();
    fixture.delete("a", "b");
    expect(check(deletion("a", "c"), deletion("d", "a"))).not.toThrow();
  });

  it("counts a key once if several ranges contain it", () => {
    const { check } = setUp();
    expect(check(deletion("a", "b"), deletion("a", "b"), deletion("a5", "b2"))).not.toThrow();
    expect(check(deletion("a5", "b6"), deletion("a", "b"))).toThrow("would delete too many keys");
  });
});

describe("writeIfDeletionsFit() while a batch is being written", () => {
  const BATCH_BYTES = 3_000_000;

  /** The disk already holds the batch, which still counts as pending. */
  async function deleteWith(freeBytes: number): Promise<string> {
    const disk = { freeBytes, totalBytes: 16_000_000 };
    const dir = await mkdtemp(join(tmpdir(), "sagong-deletion-"));
    onTestFinished(() => rm(dir, { recursive: true }));
    const space = new DiskBudget(async () => disk, levelDatabases.files(dir));
    let pendingBytes = BATCH_BYTES;
    const index = { heldBytes: () => 0, indexBytes: () => 0, onUpdate: () => {} };
    space.attach({ ...index, pendingBytes: () => pendingBytes }, 0);
    await space.measure();
    const medium = { space, flush: async () => void (pendingBytes = 0) };
    const heap = { limitBytes: 1e9, usedBytes: () => 0 };
    const state = { store: setUp().fixture.store, heap, medium };
    const deletions = [deletion("a", "b")];
    return await runAll(writeIfDeletionsFit({ deletions }, state, async () => "deleted"));
  }

  it("accepts a deletion that fits beside the batch", async () => {
    expect(await deleteWith(BATCH_BYTES)).toBe("deleted");
  });

  it("refuses a deletion if the disk is full", async () => {
    await expect(deleteWith(0)).rejects.toThrow("no more than the member's disk can record");
  });
});
