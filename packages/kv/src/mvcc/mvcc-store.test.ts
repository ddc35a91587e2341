import { decodeUtf8 } from "@sagong/base";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { range } from "../apply/range.ts";
import { rangeRequest, StateFixture, text } from "../testing/state-fixture.ts";
import type { MvccStore } from "./mvcc-store.ts";

const ALL = { rangeEnd: text("\0") };

/** Every live pair at `revision`, as key=value@mod. */
function pairsAt(store: MvccStore, revision: number): string[] {
  return range(store, rangeRequest("\0", { ...ALL, revision })).kvs.map(
    (kv) => `${decodeUtf8(kv.key)}=${decodeUtf8(kv.value)}@${kv.modRevision}`,
  );
}

type Step =
  | { readonly kind: "put"; readonly key: string; readonly value: string }
  | { readonly kind: "delete"; readonly key: string; readonly end: string }
  | { readonly kind: "compact"; readonly back: number };

const key = fc.constantFrom("a", "b", "c", "d", "e");
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.record({ kind: fc.constant("put"), key, value: fc.string({ maxLength: 3 }) }),
  },
  {
    weight: 3,
    arbitrary: fc.record({ kind: fc.constant("delete"), key, end: fc.constantFrom("", "\0", "d") }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("compact"), back: fc.nat(5) }) },
);

function applyOperation(fixture: StateFixture, { kind, ...args }: Step): void {
  if (kind === "put" && "value" in args) fixture.put(args.key, args.value);
  else if (kind === "delete" && "end" in args) fixture.delete(args.key, args.end);
  else if (kind === "compact" && "back" in args)
    fixture.compact(fixture.store.revision - args.back);
}

describe("MvccStore", () => {
  it("starts at revision 1, and increases the revision only when data changes", () => {
    const fixture = new StateFixture();
    expect(fixture.store.revision).toBe(1);
    fixture.delete("missing");
    expect(fixture.store.revision).toBe(1);
    fixture.put("a", "1");
    expect(fixture.store.revision).toBe(2);
  });

  it("a key that is recreated after a delete restarts its version and gets a new create revision", () => {
    const fixture = new StateFixture();
    for (const value of ["1", "2"]) fixture.put("a", value);
    expect(fixture.store.get("a")).toMatchObject({ version: 2, createRevision: 2, modRevision: 3 });
    fixture.delete("a");
    fixture.put("a", "3");
    expect(fixture.store.get("a")).toMatchObject({ version: 1, createRevision: 5, modRevision: 5 });
    expect(fixture.store.get("a", 3)).toMatchObject({ version: 2, createRevision: 2 });
    expect(fixture.store.get("a", 4)).toBeUndefined();
  });

  it("reads at the compacted revision, but not below it or in the future", () => {
    const fixture = new StateFixture();
    for (const value of ["1", "2", "3"]) fixture.put("a", value);
    fixture.compact(3);
    expect(pairsAt(fixture.store, 3)).toEqual(["a=2@3"]);
    expect(() => pairsAt(fixture.store, 2)).toThrow("mvcc: required revision has been compacted");
    expect(() => pairsAt(fixture.store, 9)).toThrow("mvcc: required revision is a future revision");
    expect(fixture.compact(3)).toMatchObject({ error: { code: "compacted" } });
    expect(fixture.compact(9)).toMatchObject({ error: { code: "futureRevision" } });
  });

  it("returns the same data at every retained revision as a simple reference model", async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const fixture = new StateFixture();
        const states = new Map<number, string[]>();
        for (const one of steps) {
          applyOperation(fixture, one);
          states.set(fixture.store.revision, pairsAt(fixture.store, 0));
          if (fixture.store.isCompacting && steps.length % 2 === 0) fixture.cleanUp();
          for (
            let r = Math.max(2, fixture.store.compactRevision);
            r <= fixture.store.revision;
            r++
          ) {
            expect(pairsAt(fixture.store, r)).toEqual(states.get(r));
          }
        }
      }),
      { numRuns: 60 },
    );
  });

  it("computes the same hash before and after the clean-up, and after a restart", async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const [eager, lazy] = [new StateFixture(), new StateFixture()];
        for (const one of steps) {
          applyOperation(eager, one);
          applyOperation(lazy, one);
          eager.cleanUp(1);
        }
        const hash = eager.hash();
        expect(lazy.hash()).toBe(hash);
        for (const rebuilds of [false, true]) {
          const restarted = eager.reopen({ rebuilds });
          expect(pairsAt(restarted.store, 0)).toEqual(pairsAt(eager.store, 0));
          expect(restarted.hash()).toBe(hash);
        }
        for (const [, kv] of eager.backend.pairs()) expect(kv.length).toBeGreaterThan(0);
      }),
      { numRuns: 60 },
    );
  });

  it("a delete at the compacted revision stays visible when reading from that revision", () => {
    const fixture = new StateFixture();
    fixture.put("a", "1");
    fixture.delete("a");
    fixture.put("b", "1");
    fixture.compact(3);
    fixture.cleanUp();
    const changes = fixture.store.changesBetween({ start: "", end: undefined }, { from: 3, to: 4 });
    expect(changes.map(({ key: name, event }) => `${name}:${event.type}`)).toEqual(["a:1", "b:0"]);
    fixture.compact(4);
    fixture.cleanUp();
    expect(fixture.reopen({ rebuilds: true }).store.index.find("a")).toBeUndefined();
  });
});
