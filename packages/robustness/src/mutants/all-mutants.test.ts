import { readFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import { describe, expect, it } from "vitest";
import { MUTANTS, mutantNamed } from "./all-mutants.ts";
import { ETCD_MUTANTS, ETCD_NOT_COVERED } from "./etcd-mutants.ts";
import { mutate } from "./mutant.ts";

const ROOT = new URL("../../../../", import.meta.url);

describe("MUTANTS", () => {
  it.each(MUTANTS.map((mutant) => [mutant.name, mutant] as const))(
    "%s matches each of its patterns once in the source",
    (_name, mutant) => {
      const code = readFileSync(new URL(mutant.file, ROOT), "utf8");

      const mutated = mutate(code, mutant);

      expect(mutated).not.toBe(code);
      expect(() => stripTypeScriptTypes(mutated)).not.toThrow();
    },
  );

  it("differ from each other, in name and in what they change", () => {
    const changes = MUTANTS.map(({ file, edits }) => JSON.stringify([file, edits]));

    expect(new Set(changes).size).toBe(MUTANTS.length);
    expect(new Set(MUTANTS.map(({ name }) => name)).size).toBe(MUTANTS.length);
  });

  it("cover every bug class in etcd's list or give a reason, and add at least 20 other mutants", () => {
    const etcd = new Set(ETCD_MUTANTS.map((mutant) => mutant.class));

    expect(etcd.size + ETCD_NOT_COVERED.length).toBe(17);
    expect(MUTANTS.length - ETCD_MUTANTS.length).toBeGreaterThanOrEqual(20);
  });
});

describe("mutate()", () => {
  const mutant = mutantNamed("ack-before-quorum");

  it("rejects a pattern that is missing or occurs twice", () => {
    const find = mutant.edits[0]?.find ?? "";

    expect(() => mutate("", mutant)).toThrow("its text is 0 times");
    expect(() => mutate(find + find, mutant)).toThrow("its text is 2 times");
  });
});
