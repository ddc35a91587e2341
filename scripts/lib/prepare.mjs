// @ts-check
/**
 * Prepares a clone to run its programs: installs the dependencies if they differ from the lock
 * file, and bundles. Both take less than a second if nothing has changed.
 */
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import module from "node:module";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { checkNode } from "../../bin/check-node.mjs";

export const root = fileURLToPath(new URL("../..", import.meta.url));

/** npm's own lock file. npm writes it last, so that it exists only after a complete installation. */
const installed = `${root}node_modules/.package-lock.json`;

/** Installs, and bundles the program. Exits with a message if that fails. */
export function prepare() {
  install();
  const { status } = spawnSync(process.execPath, [`${root}scripts/build/program.mjs`], {
    stdio: "inherit",
  });
  if (status !== 0) process.exit(1);
}

/**
 * Installs the dependencies of the lock file. Exits if that fails.
 * @param {{ tools?: boolean }} options `tools`: whether to install what only building, testing and
 *   linting need. Default: true.
 */
export function install({ tools = true } = {}) {
  checkNode();
  cacheCompiledCode();
  if (isInstalled(tools)) return;
  // `npm ci` first deletes all packages, including packages that a running cluster of this clone
  // uses.
  const command = existsSync(installed) ? ["install", "--no-save"] : ["ci"];
  const quietly = ["--no-fund", "--no-audit", "--loglevel=error"];
  runStep("Installing dependencies", [
    ...npmCommand(),
    ...command,
    ...quietly,
    ...(tools ? [] : ["--omit=dev"]),
  ]);
}

/** Keeps what Node compiles from now on. Stripping the product's types again would take seconds. */
export function cacheCompiledCode() {
  module.enableCompileCache(`${root}node_modules/.cache/sagong-compiled`);
}

/**
 * On Windows `npm` is a batch file, which only a shell can start. Node's installation has the script
 * behind it.
 * @returns {[string, ...string[]]}
 */
function npmCommand() {
  if (process.platform !== "win32") return ["npm"];
  return [process.execPath, join(process.execPath, "../node_modules/npm/bin/npm-cli.js")];
}

/** Compares the locked versions with the installed ones. @param {boolean} tools */
function isInstalled(tools) {
  if (!existsSync(installed)) return false;
  const packages = (/** @type {string} */ path) => JSON.parse(readFileSync(path, "utf8")).packages;
  const have = packages(installed);
  return Object.entries(packages(`${root}package-lock.json`)).every(
    ([path, { version, optional, dev }]) =>
      path === "" ||
      optional ||
      (dev && !tools) ||
      // Workspaces have no versions.
      (version === undefined ? path in have : have[path]?.version === version),
  );
}

/** @param {string} what @param {[string, ...string[]]} command */
function runStep(what, [program, ...args]) {
  const started = performance.now();
  process.stderr.write(`${what} … `);
  const result = spawnSync(program, args, { cwd: root, encoding: "utf8" });
  if (result.status !== 0) {
    process.stderr.write("failed\n");
    process.stderr.write(`${result.stdout ?? ""}${result.stderr ?? ""}${result.error ?? ""}\n`);
    process.exit(1);
  }
  process.stderr.write(`${((performance.now() - started) / 1000).toFixed(1)} s\n`);
}
