/**
 * `npm test` must pass without root and other programs, and must skip nothing for lack of them.
 * Its PATH has only standard programs (scripts/test/standard-programs.mjs). This file checks the rest.
 */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { repositoryRoot } from "./support/repository-root.ts";

/** The ways in which tests ask for root or for a program. */
const NEEDS = new RegExp(
  [
    String.raw`getuid\?\.\(\) [!=]== 0`,
    String.raw`\b(?:canCreateNetworkNamespaces|canMount|canOverrideFiles|mayMount|supportsTerminals|supportsDirectIo)\(`,
    String.raw`\b(?:findTool|findModule|findRelease|missingFor\w+)\(`,
    "command -[v] ",
    "skipped: need[s]",
  ].join("|"),
);

const root = repositoryRoot();
const words = ["ls-files", "--cached", "--others", "--exclude-standard", "*.test.ts", "*.test.mjs"];
const testFiles = execFileSync("git", words, { cwd: root, encoding: "utf8" })
  .split("\n")
  .filter((path) => path !== "" && existsSync(join(root, path)));

it("tests that need root or other programs are in the long suites", () => {
  const quick = testFiles.filter((path) => !/\.long\.test\.|^test\/.+\//.test(path));
  expect(quick).toContain("test/main-job.test.ts");
  const faults = quick.flatMap((path) => {
    const [need] = NEEDS.exec(readFileSync(join(root, path), "utf8")) ?? [];
    return need === undefined ? [] : `${path}: ${need}: move the test to a file *.long.test.*`;
  });
  expect(faults).toEqual([]);
});

it.each(["slowest-first", "journeys"])("the list in %s.mjs names only files that exist", (name) => {
  const text = readFileSync(join(root, `scripts/test/${name}.mjs`), "utf8");
  const listed = text.match(/[\w./-]+\.test\.(?:ts|mjs)/g) ?? [];
  expect(listed.length).toBeGreaterThan(0);
  expect(listed.filter((path) => !testFiles.includes(path))).toEqual([]);
});

it("no test returns before its first check", () => {
  // The body's indentation is captured, so that returns of nested functions do not count.
  const earlyReturn =
    /^ *(?:it|test)\b(?:.*\(\n.*,\n)?.*=> \{\n(?=( +))(?:(?!.*expect)\1.*\n|\n)*?\1if \(.*\) return;/gm;
  const faults = testFiles.flatMap(
    (path) =>
      readFileSync(join(root, path), "utf8")
        .match(earlyReturn)
        ?.map((text) => `${path}: ${text}`) ?? [],
  );
  expect(faults, "such a test counts as passed: call skip() with the reason").toEqual([]);
});

it("no test is retried, or takes its seed from the clock", () => {
  const faults = [...testFiles, "vitest.config.ts"].flatMap((path) => {
    const pattern = /\bretr[y]: (?:\d|process|\{ count)|Date\.now\(\) %/;
    const [text] = pattern.exec(readFileSync(join(root, path), "utf8")) ?? [];
    return text === undefined ? [] : `${path}: ${text}`;
  });
  expect(faults).toEqual([]);
});
