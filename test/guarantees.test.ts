/** Each promise in docs/store/guarantees.md names a check that exists. */
import { existsSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { repositoryRoot } from "./support/repository-root.ts";

const read = (path: string): string => readFileSync(`${repositoryRoot()}/${path}`, "utf8");
const page = read("docs/store/guarantees.md");
const promises = page.slice(page.indexOf("In short:"), page.indexOf("## Not promised"));
const CHECKERS = "packages/robustness/src";
const guarantees = ["check/guarantees.ts", "rollout/rollout-guarantees.ts"]
  .map((file) => read(`${CHECKERS}/${file}`))
  .join("");

const namesIn = (text: string): string[] => text.match(/(?<=`)[\w./-]+(?=`)/g) ?? [];
const isFile = (name: string): boolean => name.endsWith(".ts");
const isGuarantee = (name: string): boolean => new RegExp(`^  "?${name}"?:`, "m").test(guarantees);

describe("docs/store/guarantees.md", () => {
  it("names a check in each promise", () => {
    const listed = promises.match(/^- .*(?:\n {2}.*)*/gm) ?? [];
    expect(listed.length).toBeGreaterThan(50);
    const hasCheck = (text: string) => namesIn(text).some((one) => isFile(one) || isGuarantee(one));
    expect(listed.filter((text) => !hasCheck(text))).toEqual([]);
  });

  it("names each violation that the store's checks report", () => {
    const reported = read(`${CHECKERS}/check/guarantees.ts`).match(/(?<=^ {2}"?)[a-z-]+(?="?:)/gm);
    const named = namesIn(promises);
    // This one reports a fault of the recording, and is no promise of the store.
    expect(reported?.filter((name) => !named.includes(name))).toEqual(["history-complete"]);
  });

  it("names only files that exist", () => {
    const paths = namesIn(promises)
      .filter(isFile)
      .map((name) => (/^(packages|test)\//.test(name) ? name : `${CHECKERS}/${name}`));
    expect(paths.filter((path) => !existsSync(`${repositoryRoot()}/${path}`))).toEqual([]);
  });
});
