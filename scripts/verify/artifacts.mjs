// @ts-check
/** `npm run verify -- artifacts`: builds the release twice, and runs the main job from each artifact. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { resolve } from "node:path";
import { commitOf } from "../build/stamp-commit.mjs";
import { exitWithUsageError, readCommandLine } from "../lib/command-line.mjs";
import { prepare, root } from "../lib/prepare.mjs";

const HELP = `npm run verify -- artifacts [CHECK …] [flags]

  Checks the release of the current commit, without uncommitted changes. Needs Linux, npm's registry
  and a Node that \`npm run release\` accepts. Default: all checks.

  build     builds the release in a fresh clone
  rebuild   builds it in another folder, and compares all bytes
  package   installs the packed package
  git       installs from a git URL, and compares the files with those of the package
  archive   installs the archive

  Each installation must have the locked dependencies, and report the commit. It then runs three
  members, and finishes a rollout while the leader is killed.

  --release FOLDER   where "build" writes the release, and the others read it (default: temporary)
  --json FILE        write the results and the checksums to this file
  --no-build         use the existing bundle`;

const { flags, words } = readCommandLine(
  HELP,
  { release: { type: "string" }, json: { type: "string" }, "no-build": { type: "boolean" } },
  { mayHaveWords: true },
);
if (!flags["no-build"]) prepare();
const { SAGONG_VERSION: version } = await import("@sagong/base");
const { ARTIFACT_CHECKS, sumFiles } = await import("../../test/package/support/artifact-checks.ts");
const names = Object.keys(ARTIFACT_CHECKS);
const chosen = words.length > 0 ? words : names;
const unknown = chosen.find((word) => !names.includes(word));
if (unknown !== undefined)
  exitWithUsageError(`unknown check "${unknown}", expected one of ${names.join(", ")}`);
if (!chosen.includes("build") && flags.release === undefined)
  exitWithUsageError('expected the check "build", or --release');

const scratch = mkdtempSync(`${tmpdir()}/sagong-artifacts-`);
const release = resolve(flags.release ?? `${scratch}/release`);
const commit = commitOf(root);
const checks = [];
for (const [name, check] of Object.entries(ARTIFACT_CHECKS)) {
  if (!chosen.includes(name)) continue;
  const startedMs = performance.now();
  const error = await check({ release, scratch, commit }).then(() => undefined, String);
  const seconds = Math.round((performance.now() - startedMs) / 1000);
  checks.push({ name, hasPassed: error === undefined, seconds, error });
  console.log(`${name} (${seconds} s): ${error ?? "passed"}`);
}
const sums = existsSync(release) ? sumFiles(release) : {};
rmSync(scratch, { recursive: true });
const hasPassed = checks.every((check) => check.hasPassed);
const result = { commit, version, node: process.version, hasPassed, sums, checks };
if (flags.json !== undefined)
  writeFileSync(flags.json, `${JSON.stringify(result, undefined, 2)}\n`);
process.exitCode = hasPassed ? 0 : 1;
