import { silentLogger, VirtualClock } from "@sagong/base";
import { PutResponse, type EtcdClient } from "@sagong/kv/client";
import { expect, it } from "vitest";
import { decodeNotes, type AuthorNote } from "./record-codec.ts";
import { WriteAuthors } from "./write-authors.ts";

it("lists author notes as pending until the store has saved them", async () => {
  const { store, authors, flushed } = await startFlush("ann");
  authors.recordAuthor(2, "bob");
  expect(usersOf(authors.pending)).toEqual(["ann", "bob"]);
  store.answer();
  await flushed;
  expect(usersOf(authors.pending)).toEqual(["bob"]);
});

it("has stored all author notes when a second flush completes", async () => {
  const { store, authors, flushed } = await startFlush("ann");
  let isDone = false;
  const second = authors.flush().then(() => (isDone = true));
  await new Promise((resolve) => setImmediate(resolve));
  expect(isDone).toBe(false);
  store.answer();
  await Promise.all([flushed, second]);
  expect(usersOf(await decodeNotes(store.values[0] ?? new Uint8Array()))).toEqual(["ann"]);
});

it("keeps author notes pending if the store rejects them", async () => {
  const { store, authors, flushed } = await startFlush("ann");
  authors.recordAuthor(2, "bob");
  store.answer(new Error("no room"));
  await expect(flushed).rejects.toThrow("no room");
  expect(usersOf(authors.pending)).toEqual(["ann", "bob"]);
});

/** Records the author of one write, and starts storing that record. */
async function startFlush(user: string) {
  const store = new SlowStore();
  const clock = new VirtualClock();
  const around = { store, clock, logger: silentLogger, server: "one", isRecorded: true };
  const authors = new WriteAuthors(around);
  authors.recordAuthor(1, user);
  const flushed = authors.flush();
  await store.waitForCalls(1);
  return { store, authors, flushed };
}

function usersOf(notes: readonly AuthorNote[]): readonly unknown[] {
  return notes.map(({ user }) => user);
}

/** A store that accepts a value only when the test allows it. */
class SlowStore implements Pick<EtcdClient, "put"> {
  readonly values: Uint8Array[] = [];
  readonly #answers: ((error?: Error) => void)[] = [];
  readonly #asked: (() => void)[] = [];

  put({ value = new Uint8Array() }: Parameters<EtcdClient["put"]>[0]): Promise<PutResponse> {
    this.values.push(value);
    for (const tell of this.#asked) tell();
    return new Promise((resolve, reject) =>
      this.#answers.push((error) => (error ? reject(error) : resolve(PutResponse.create()))),
    );
  }

  async waitForCalls(count: number): Promise<void> {
    while (this.values.length < count) {
      await new Promise<void>((resolve) => this.#asked.push(resolve));
    }
  }

  answer(error?: Error): void {
    this.#answers.shift()?.(error);
  }
}
