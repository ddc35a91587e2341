import { expect, it } from "vitest";
import { type BatchableTransaction, TransactionBatcher } from "./transaction-batcher.ts";

const SPACE = { key: "/namespaces/default", expected: 7 };

/**
 * Creates a store in which the `taken` keys exist. The store records the transactions that it
 * receives.
 */
function createFakeStore(...taken: string[]) {
  const sent: { conditions: string[]; operations: readonly string[] }[] = [];
  const joined = new TransactionBatcher<string, { succeeded: boolean; version: number }>(
    async (conditions, operations) => {
      sent.push({ conditions: conditions.map(({ key }) => key), operations });
      return {
        succeeded: !conditions.some(({ key }) => taken.includes(key)),
        version: sent.length,
      };
    },
  );
  const create = (key: string, more: Partial<BatchableTransaction<string>> = {}) => {
    const conditions = [{ key, expected: 0 }, SPACE];
    const own = { batchKey: "ann", key, conditions, operation: `put ${key}`, bytes: 10 };
    return joined.run({ ...own, ...more });
  };
  return { sent, create };
}

it("merges concurrent transactions into one, without duplicate conditions", async () => {
  const { sent, create } = createFakeStore();
  const answers = await Promise.all([create("a"), create("b"), create("c")]);
  expect(answers.map(({ version }) => version)).toEqual([1, 1, 1]);
  expect(sent).toEqual([
    { conditions: ["a", SPACE.key, "b", "c"], operations: ["put a", "put b", "put c"] },
  ]);
  await create("d");
  expect(sent[1]?.operations).toEqual(["put d"]);
});

it("gives each transaction its own result if a condition fails", async () => {
  const { sent, create } = createFakeStore("b");
  const answers = await Promise.all([create("a"), create("b"), create("c")]);
  expect(answers.map(({ succeeded }) => succeeded)).toEqual([true, false, true]);
  expect(sent).toHaveLength(4);
});

it("sends a single transaction only once, whatever the result", async () => {
  const { sent, create } = createFakeStore("a");
  expect(await create("a")).toMatchObject({ succeeded: false });
  expect(sent).toHaveLength(1);
});

it.each([
  ["with different batch keys", { batchKey: "bob" }],
  ["on the same key", { key: "a" }],
  ["that are too large together", { bytes: 600_000 }],
])("does not merge transactions %s", async (_, other) => {
  const { sent, create } = createFakeStore();
  await Promise.all([create("a"), create("b", other)]);
  expect(sent).toHaveLength(2);
});

it("sends no more conditions at once than etcd allows", async () => {
  const { sent, create } = createFakeStore();
  await Promise.all(Array.from({ length: 300 }, (_, i) => create(`${i}`)));
  expect(sent.length).toBeLessThan(5);
  for (const { conditions } of sent) expect(conditions.length).toBeLessThanOrEqual(128);
  expect(sent.flatMap(({ operations }) => operations)).toHaveLength(300);
});

it("fails all merged transactions if the store is unavailable", async () => {
  const joined = new TransactionBatcher<string, { succeeded: boolean }>(() =>
    Promise.reject(new Error("gone")),
  );
  const create = (key: string) =>
    joined.run({ batchKey: "", key, conditions: [], operation: key, bytes: 1 });
  const outcomes = await Promise.allSettled([create("a"), create("b")]);
  expect(outcomes.map(({ status }) => status)).toEqual(["rejected", "rejected"]);
});
