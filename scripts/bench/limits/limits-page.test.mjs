// @ts-check
import { readFileSync } from "node:fs";
import * as limits from "@sagong/api/limits";
import { expect, it } from "vitest";

const read = (/** @type {string} */ path) =>
  readFileSync(new URL(`../../../docs/${path}`, import.meta.url), "utf8");

it("docs/reference/limits.md has each limit with its value", () => {
  const rows = read("reference/limits.md").matchAll(/^\|[^|]+\| +([\d,]+) \|[^|]+\| `(MAX_\w+)`/gm);
  const listed = [...rows].map(([, value = "", name]) => [name, Number(value.replaceAll(",", ""))]);
  const constants = Object.entries(limits).filter(([, value]) => typeof value === "number");
  expect(Object.fromEntries(listed)).toEqual(Object.fromEntries(constants));
});
