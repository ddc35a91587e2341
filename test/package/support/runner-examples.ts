/** Runs the examples of docs/develop/testing.md with their test runners in a user's project. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { repositoryRoot } from "../../support/repository-root.ts";
import type { FreshInstall } from "./stranger.ts";

const LIMIT_MS = 120_000;
/** The runners' own timeout, 5 s, is too short for a cluster on a busy machine. */
const PATIENTLY = "--testTimeout=30000";

interface Runner {
  /** Text that only this runner's example has. */
  readonly mark: string;
  readonly file: string;
  /** Shell command from the page. */
  readonly command: string;
  readonly passed: RegExp;
}

export const RUNNERS: readonly Runner[] = [
  {
    mark: 'from "vitest"',
    file: "vitest.test.ts",
    command: `npx vitest run vitest.test.ts ${PATIENTLY} --hookTimeout=30000`,
    passed: /Tests .*1 passed/,
  },
  {
    mark: "test as base",
    file: "fixture.test.ts",
    command: `npx vitest run fixture.test.ts ${PATIENTLY} --hookTimeout=30000`,
    passed: /Tests .*2 passed/,
  },
  {
    mark: 'from "node:test"',
    file: "node.test.js",
    command: "node --test node.test.js",
    passed: /pass 1\b/,
  },
  {
    mark: 'require("sagong/testing")',
    file: "jest.test.cjs",
    command: `npx jest jest.test.cjs ${PATIENTLY}`,
    passed: /Tests: .*1 passed/,
  },
];

/** Runs an example and returns the output of the test runner. */
export async function runExample(
  user: FreshInstall,
  { mark, file, command }: Runner,
): Promise<string> {
  const page = readFileSync(join(repositoryRoot(), "docs/develop/testing.md"), "utf8");
  const examples = [...page.matchAll(/^```[jt]s\n([\s\S]*?)^```$/gm)].map(([, code = ""]) => code);
  const code = examples.find((one) => one.includes(mark));
  if (code === undefined) throw new Error(`docs/develop/testing.md has no example with ${mark}`);
  writeFileSync(join(user.project, file), code);
  const { stdout, stderr } = await user.run("sh", ["-c", command], LIMIT_MS);
  return `${stdout}${stderr}`;
}
