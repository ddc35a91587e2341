// @ts-check
/** `npm run release`: makes the archive for machines without Node (docs/operate/install.md). */
import { spawnSync } from "node:child_process";
import { statSync } from "node:fs";
import { resolve } from "node:path";
import { readCommandLine } from "../lib/command-line.mjs";
import { build, install, root } from "../lib/prepare.mjs";

const HELP = `Makes sagong-VERSION-linux-ARCH.tar.gz with Node inside, SHA256SUMS and install.sh.

  npm run release -- [flags]

  --node PATH           Node for the archive; it may be for another processor (default: this one)
  --node-licence FILE   its licence (default: the one that is installed with it)
  --out FOLDER          folder for the files (default: release)
  --no-build            use what \`npm run build\` and \`npm run bundle\` have written`;

const { flags } = readCommandLine(HELP, {
  node: { type: "string", default: process.execPath },
  "node-licence": { type: "string" },
  out: { type: "string", default: `${root}release` },
  "no-build": { type: "boolean" },
});

try {
  if (!flags["no-build"]) bundle();
  const { inspectNode } = await import("../../packages/orchestrator/dist/archive/inspect-node.js");
  const { writeArchive } =
    await import("../../packages/orchestrator/dist/archive/write-archive.js");
  const node = inspectNode(flags.node, flags["node-licence"]);
  const program = { packageDir: root, codeDir: `${root}dist`, entry: "program.js" };
  const archive = await writeArchive({ node, program, folder: resolve(flags.out) });
  const megabytes = (statSync(archive).size / 1e6).toFixed(1);
  console.log(`${archive}: ${megabytes} MB, with Node ${node.version}`);
  console.log("To install it, copy it with SHA256SUMS and install.sh, and run: sh install.sh");
} catch (error) {
  console.error(`release: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 1;
}

function bundle() {
  install();
  build(["packages/cli"]);
  const { status } = spawnSync(process.execPath, [`${root}scripts/build/bundle.mjs`], {
    stdio: "inherit",
  });
  if (status !== 0) throw new Error("Cannot bundle the package");
}
