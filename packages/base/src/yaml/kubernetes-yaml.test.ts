import { describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { KUBERNETES_YAML, parseKubernetesYaml } from "./kubernetes-yaml.ts";

/** The expected values are the output of `kubectl label --local -o json`. */
const READ: readonly (readonly [text: string, value: unknown])[] = [
  [
    "[y, n, Y, yes, no, on, off, On, OFF]",
    [true, false, true, true, false, true, false, true, false],
  ],
  [
    "[0644, 0o644, 0O17, 0b11, 0x1F, 08, +5, -0644, 1_000]",
    [420, 420, 15, 3, 31, 8, 5, -420, 1000],
  ],
  ["[1e3, 1.0, .5, 1., 1.e2, +.5]", [1000, 1, 0.5, 1, 100, 0.5]],
  [
    "[12:30, 2001-01-01, 0x, 0b12, 1e, ._5, =]",
    ["12:30", "2001-01-01", "0x", "0b12", "1e", "._5", "="],
  ],
  ["[9007199254740993, -9223372036854775808]", [9007199254740993n, -9223372036854775808n]],
  ["[9223372036854775808, 0x7fffffffffffffff]", [9223372036854775808, 9223372036854775807n]],
  ["{yes: 1, 0644: 2, 2001-01-01: 3}", { true: 1, 420: 2, "2001-01-01": 3 }],
  ['[!!binary aGVsbG8=, !!str 123, !!int "5", !!float 1]', ["hello", "123", 5, 1]],
];

describe("parseKubernetesYaml()", () => {
  it.each(READ)("reads %s as kubectl does", (text, value) => {
    expect(parseKubernetesYaml(text)).toEqual(value);
  });

  it("merges maps as kubectl does", () => {
    const base = "base: &base {a: 2, z: 3}\n";
    const read = (text: string) => parseKubernetesYaml(base + text);
    expect(read("m: {<<: *base, a: 1}")).toMatchObject({ m: { a: 1, z: 3 } });
    expect(read("m: {a: 1, <<: *base}")).toMatchObject({ m: { a: 2, z: 3 } });
    expect(read("m: {<<: [*base, {a: 5, q: 9}]}")).toMatchObject({ m: { a: 2, z: 3, q: 9 } });
  });

  it("rejects values that JSON cannot represent", () => {
    expect(() => parseKubernetesYaml("a: .inf")).toThrow("json: unsupported value: .inf");
  });

  it("reads YAML that was written with the same options", () => {
    const value = { a: "yes", b: "0644", c: 9007199254740993n, d: 1.5, e: "1e3", f: [1e21, "<<"] };
    expect(parseKubernetesYaml(stringify(value, KUBERNETES_YAML))).toEqual(value);
  });
});
