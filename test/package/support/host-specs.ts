/** Runs the files of `test/package/hosts` in a user's project. */
import { cpSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { expect } from "vitest";
import { repositoryRoot } from "../../support/repository-root.ts";
import type { FreshInstall } from "./stranger.ts";

export const SEED: number = Number(process.env["TEST_SEED"] ?? 1);

/** Installed from the registry, because nothing else here needs them. */
export const LIBRARIES = {
  jest: "jest@30.5.2",
  nock: "nock@15.0.7",
  nock14: "nock14@npm:nock@14",
  nock13: "nock13@npm:nock@13",
  msw: "msw@3.0.13",
  msw2: "msw2@npm:msw@2",
} as const;

const JEST = `npx jest --config '${JSON.stringify({
  testMatch: ["**/jest.spec.?js"],
  transform: {},
  fakeTimers: { enableGlobally: true },
  testTimeout: 180_000,
})}'`;

type Runner = "vitest" | "vitest in threads" | "jest" | "jest with ES modules" | "node:test";

const COMMANDS: Readonly<Record<Runner, string>> = {
  vitest: "npx vitest run vitest.spec.mjs --testTimeout=180000",
  "vitest in threads": "npx vitest run vitest.spec.mjs --testTimeout=180000 --pool=threads",
  jest: `${JEST} jest.spec.cjs`,
  "jest with ES modules": `NODE_OPTIONS=--experimental-vm-modules ${JEST} jest.spec.mjs`,
  "node:test": "node --test node.spec.cjs",
};

/** Call it after the last installation, which would remove the link to vitest. */
export function addHostFiles({ project }: FreshInstall): void {
  copyHostFiles(project);
  const vitest = join(repositoryRoot(), "node_modules/vitest");
  symlinkSync(vitest, join(project, "node_modules/vitest"));
  symlinkSync(join(vitest, "vitest.mjs"), join(project, "node_modules/.bin/vitest"));
}

export function copyHostFiles(project: string): void {
  cpSync(join(repositoryRoot(), "test/package/hosts"), project, { recursive: true });
}

interface SpecOptions {
  readonly seeds: readonly number[];
  readonly mocks: readonly (keyof typeof LIBRARIES)[];
}

/** Runs exercise.cjs once per seed, and expects that all its tests pass. */
export async function runSpec(
  user: FreshInstall,
  runner: Runner,
  { seeds, mocks }: SpecOptions,
): Promise<void> {
  const variables = `SEEDS=${seeds.join()} MOCKS=${mocks.join()}`;
  const output = await user.shell(`${variables} ${COMMANDS[runner]}`);
  const count = seeds.length + 1;
  expect(stripVTControlCharacters(output)).toMatch(
    new RegExp(`Tests:? +${count} passed|pass ${count}\\b`),
  );
}
