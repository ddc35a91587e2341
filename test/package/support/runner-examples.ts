/** Runs the examples of docs/develop/testing.md with their test runners in a user's project. */
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { repositoryRoot } from "../../support/repository-root.js";
import type { FreshInstall } from "./stranger.js";

/** Installed from the registry, because nothing else here needs it. */
const JEST = "jest@30.5.2";
const LIMIT_MS = 120_000;
/** The runners' own timeout, 5 s, is too short for a cluster on a busy machine. */
const PATIENTLY = "--testTimeout=30000";

interface Runner {
  /** The module that the examples import. The examples are identified by this import. */
  readonly module: string;
  readonly file: string;
  /** Shell command from the page. */
  readonly command: string;
  readonly passed: RegExp;
}

export const RUNNERS: readonly Runner[] = [
  {
    module: "vitest",
    file: "vitest.test.ts",
    command: `npx vitest run vitest.test.ts ${PATIENTLY} --hookTimeout=30000`,
    passed: /Tests .*1 passed/,
  },
  {
    module: "node:test",
    file: "node.test.js",
    command: "node --test node.test.js",
    passed: /pass 1\b/,
  },
  {
    module: "@jest/globals",
    file: "jest.test.js",
    command: `NODE_OPTIONS=--experimental-vm-modules npx jest jest.test.js ${PATIENTLY}`,
    passed: /Tests: .*1 passed/,
  },
];

export async function installRunners(user: FreshInstall): Promise<void> {
  await user.install(JEST);
  const modules = join(user.project, "node_modules");
  const vitest = join(repositoryRoot(), "node_modules/vitest");
  symlinkSync(vitest, join(modules, "vitest"));
  symlinkSync(join(vitest, "vitest.mjs"), join(modules, ".bin/vitest"));
}

/** Runs an example and returns the output of the test runner. */
export async function runExample(
  user: FreshInstall,
  { module, file, command }: Runner,
): Promise<string> {
  const page = readFileSync(join(repositoryRoot(), "docs/develop/testing.md"), "utf8");
  const examples = [...page.matchAll(/^```[jt]s\n([\s\S]*?)^```$/gm)].map(([, code = ""]) => code);
  const code = examples.find((one) => one.includes(`from "${module}"`));
  if (code === undefined) throw new Error(`docs/develop/testing.md has no example for ${module}`);
  writeFileSync(join(user.project, file), code);
  const { stdout, stderr } = await user.run("sh", ["-c", command], LIMIT_MS);
  return `${stdout}${stderr}`;
}
