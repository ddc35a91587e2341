import { expect, it } from "vitest";
import { fieldChangeText } from "./field-change-text.ts";

const program = (port: number) =>
  `http.createServer((request, response) => {}).listen(${port}, host)`;
const rest = "x".repeat(100);

it.each([
  [3, 5, "3 → 5"],
  ["a\nb", "", 'a\\nb → ""'],
  [undefined, rest, `${"x".repeat(59)}… (new)`],
  [program(8080), program(8081), "… {}).listen(8080, host) → … {}).listen(8081, host)"],
  [`a${rest}`, `b${rest}`, `a${"x".repeat(15)}… → b${"x".repeat(15)}…`],
  [rest, `${rest}y`, `…${"x".repeat(15)} → …${"x".repeat(15)}y`],
])("shows where %j and %j differ", (before, after, text) => {
  expect(fieldChangeText({ field: "f", before, after })).toBe(`f: ${text}`);
});

const script = (version: string, address: string): string =>
  `http.createServer((q, r) => r.end("${version} " + q.url)).on("error", fail).listen(8080, ${address}, () => ready())`;

it.each([
  [
    "two distant changes",
    script("v1", "process.env.POD_IP"),
    script("v2", "process.env.PODIP.trim()"),
    '… r) => r.end("v1 " + q.url)).on… → … r) => r.end("v2 " + q.url)).on…; ' +
      "…0, process.env.POD_IP, () => ready()… → …0, process.env.PODIP.trim(), () => ready()…",
  ],
  [
    "only some of many changes",
    Array.from({ length: 6 }, (_, index) => `${index} ${rest}`).join(" "),
    Array.from({ length: 6 }, (_, index) => `${index}y ${rest}`).join(" "),
    expect.stringMatching(/^0 x{14}… → 0y x{14}…; (?:.+? → .+?; ){3}and 2 more differences$/),
  ],
  [
    "a long replacement",
    `a ${rest}`,
    `b${"z".repeat(70)} ${rest}`,
    `a ${"x".repeat(14)}… → b${"z".repeat(59)}… (11 more characters)`,
  ],
])("prints each difference, or includes it in a count: %s", (_, before, after, text) => {
  const told = fieldChangeText({ field: "f", before, after });
  expect(told.slice("f: ".length)).toEqual(text);
});
