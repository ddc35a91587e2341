// @ts-check
/**
 * `npm run all`: every check in one command: build, types, lint, format, generated code, then all
 * tests with the package's. Arguments after `--` select tests, as for `npm test`.
 *
 * With `--tools`, it also installs the programs that the end-to-end tests use. That mostly waits for
 * the network, so it runs beside the build and the first checks. With `--no-tests`, it ends before
 * the tests.
 */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { build, install, root } from "./lib/prepare.mjs";
import { runTests } from "./lib/run-tests.mjs";

const given = process.argv.slice(2);
const hasTools = given.includes("--tools");
install();
const tools = hasTools
  ? once(
      spawn(process.execPath, [`${root}scripts/install-tools.mjs`], { stdio: "inherit" }),
      "exit",
    )
  : Promise.resolve([0]);
build();
const tsc = `${root}node_modules/typescript/bin/tsc`;
const steps = [
  ["types of scripts", tsc, "-p", `${root}scripts`],
  ["lint", `${root}node_modules/oxlint/bin/oxlint`, "--type-aware", "--deny-warnings"],
  ["format", `${root}node_modules/oxfmt/bin/oxfmt`, "--check", "."],
  ["generated code", `${root}scripts/generate.mjs`, "--check"],
];
for (const [name, ...args] of steps) {
  console.log(`── ${name}`);
  const { status } = spawnSync(process.execPath, args, { cwd: root, stdio: "inherit" });
  if (status !== 0) {
    console.error(`${name}: failed`);
    process.exit(1);
  }
}
const [code] = await tools;
if (code !== 0) {
  console.error("tools: failed");
  process.exit(1);
}
if (given.includes("--no-tests")) process.exit(0);
console.log("── tests");
const words = given.filter((word) => word !== "--tools");
process.exitCode = (await runTests(words, { hasPackage: true })) ? 0 : 1;
