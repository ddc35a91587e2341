/** Tests that every `Backend` must pass. `name` is the name of the backend, and `create` returns an empty one. */
import { decodeUtf8, encodeUtf8 } from "@sagong/base";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Backend } from "../mvcc/backend.ts";
import { blockKey } from "../mvcc/revision.ts";

export interface BackendFixture {
  readonly backend: Backend;
  /** Returns the pairs after all commits, in the order of their keys. A durable backend is restarted for this. */
  reopened(): Promise<readonly (readonly [Uint8Array, Uint8Array])[]>;
  remove(): Promise<void>;
}

type Step =
  | { readonly kind: "put"; readonly key: string; readonly value: string }
  | { readonly kind: "delete"; readonly key: string }
  | { readonly kind: "commit" };

const key = fc.constantFrom("", "a", "b", "ab", "\u0000", "é");
const step: fc.Arbitrary<Step> = fc.oneof(
  fc.record({ kind: fc.constant("put" as const), key, value: fc.string({ maxLength: 5 }) }),
  fc.record({ kind: fc.constant("delete" as const), key }),
  fc.record({ kind: fc.constant("commit" as const) }),
);

export function backendSuite(name: string, create: () => Promise<BackendFixture>): void {
  const test = (title: string, run: (fixture: BackendFixture) => Promise<void>): void => {
    it(title, async () => {
      const fixture = await create();
      try {
        await run(fixture);
      } finally {
        await fixture.remove();
      }
    });
  };

  describe(name, () => {
    test("get() sees the latest write at once, and no deleted key", async (fixture) => {
      const { backend } = fixture;
      const [a, b] = [encodeUtf8("a"), encodeUtf8("b")];
      expect(backend.get(a)).toBeUndefined();
      backend.put(a, encodeUtf8("1"));
      expect(backend.get(a)).toEqual(encodeUtf8("1"));
      backend.commit();
      expect(backend.get(a)).toEqual(encodeUtf8("1"));
      backend.put(a, encodeUtf8("2"));
      backend.put(b, encodeUtf8("3"));
      backend.delete(b);
      expect(backend.get(a)).toEqual(encodeUtf8("2"));
      expect(backend.get(b)).toBeUndefined();
    });

    test("get() and fetch() return a part of a block, before and after a commit", async ({
      backend,
    }) => {
      const block = Uint8Array.from({ length: 10_000 }, (_, i) => i % 251);
      backend.put(blockKey(2, 0), block);
      for (const offset of [0, 5_000, 9_990, 10_001]) {
        const span = { offset, length: 100 };
        const expected = block.slice(offset, offset + 100);
        expect(backend.get(blockKey(2, 0), span)).toEqual(expected);
        expect(await backend.fetch(blockKey(2, 0), span)).toEqual(expected);
        expect(backend.get(blockKey(3, 0), span)).toBeUndefined();
        backend.commit();
      }
    });

    test("commits 150,000 writes at once", async ({ backend }) => {
      for (let i = 0; i < 150_000; i++)
        backend.put(encodeUtf8(`k${i % 10}`), encodeUtf8(String(i)));
      backend.commit();
      expect(backend.get(encodeUtf8("k9"))).toEqual(encodeUtf8("149999"));
    });

    test("stores an empty value", async ({ backend }) => {
      backend.put(encodeUtf8("a"), new Uint8Array(0));
      backend.commit();
      expect(backend.get(encodeUtf8("a"))).toEqual(new Uint8Array(0));
    });

    test("compares and sorts keys byte by byte", async (fixture) => {
      const { backend } = fixture;
      const keys = [[1], [1, 0], [0x7f], [0x80], [0xff], [0xff, 0]].map((k) => Uint8Array.from(k));
      for (const one of keys.toReversed()) backend.put(one, one);
      backend.commit();
      for (const one of keys) expect(backend.get(one)).toEqual(one);
      expect((await fixture.reopened()).map(([k]) => [...k])).toEqual(keys.map((k) => [...k]));
    });

    test("behaves like a map through any sequence of writes and commits", async (fixture) => {
      const { backend } = fixture;
      const model = new Map<string, string>();
      await fc.assert(
        fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
          for (const one of steps) {
            if (one.kind === "commit") backend.commit();
            else if (one.kind === "delete") {
              backend.delete(encodeUtf8(`k${one.key}`));
              model.delete(one.key);
            } else {
              backend.put(encodeUtf8(`k${one.key}`), encodeUtf8(one.value));
              model.set(one.key, one.value);
            }
          }
          for (const known of ["", "a", "b", "ab", "\u0000", "é"]) {
            const value = backend.get(encodeUtf8(`k${known}`));
            expect(value && decodeUtf8(value)).toBe(model.get(known));
          }
        }),
        { numRuns: 50 },
      );
      backend.commit();
      const pairs = (await fixture.reopened()).map(([k, v]) => [decodeUtf8(k), decodeUtf8(v)]);
      expect(new Map(pairs as [string, string][])).toEqual(
        new Map([...model].map(([k, v]) => [`k${k}`, v])),
      );
    });
  });
}
