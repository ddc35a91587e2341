// @ts-check
/** `npm run release`: makes the package, and the archive for machines without Node (docs/operate/install.md). */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { readCommandLine } from "../lib/command-line.mjs";
import { root } from "../lib/prepare.mjs";
import { archiveSbom, formatSbom } from "./bundle/sbom.mjs";

const HELP = `Makes the package sagong-VERSION.tgz, sagong-VERSION-linux-ARCH.tar.gz with Node inside,
an SBOM for each, the store's image sagong-VERSION-linux-ARCH.oci.tar, SHA256SUMS and install.sh.

  npm run release -- [flags]

  --node PATH           Node for the archive; it may be for another processor (default: this one)
  --node-licence FILE   its licence (default: the one that is installed with it)
  --out FOLDER          folder for the files (default: release)
  --no-image            leave out the image, which takes its C libraries from this machine
  --no-build            use what \`npm run bundle\` has written`;

const { flags } = readCommandLine(HELP, {
  node: { type: "string", default: process.execPath },
  "node-licence": { type: "string" },
  out: { type: "string", default: `${root}release` },
  "no-image": { type: "boolean" },
  "no-build": { type: "boolean" },
});

try {
  if (!flags["no-build"])
    execFileSync(process.execPath, [`${root}scripts/build/bundle.mjs`], { stdio: "inherit" });
  const { inspectNode, programFiles, writeArchive } =
    await import("../../packages/orchestrator/src/archive/index.ts");
  const node = inspectNode(flags.node, flags["node-licence"]);
  const folder = resolve(flags.out);
  mkdirSync(folder, { recursive: true });
  const pack = ["pack", "--ignore-scripts", "--pack-destination", folder];
  execFileSync("npm", pack, { cwd: root, stdio: "pipe" });

  const program = { packageDir: root, codeDir: `${root}dist`, entry: "program.js" };
  const sbom = JSON.parse(readFileSync(`${root}dist/sbom.cdx.json`, "utf8"));
  const files = programFiles({ ...program, arch: node.arch });
  const stem = `${folder}/sagong-${sbom.metadata.component.version}`;
  writeFileSync(`${stem}.cdx.json`, formatSbom(sbom));
  writeFileSync(
    `${stem}-linux-${node.arch}.cdx.json`,
    formatSbom(archiveSbom(sbom, [...files.keys()], node.version)),
  );

  if (process.platform !== "linux" || node.arch !== process.arch) {
    console.log(`The image is left out: it can be built only on Linux on ${node.arch}`);
  } else if (!flags["no-image"]) {
    const { writeStoreImage } = await import("./store-image.mjs");
    const path = `${stem}-linux-${node.arch}.oci.tar`;
    const name = await writeStoreImage({ node, files, path });
    console.log(`${path}: ${(statSync(path).size / 1e6).toFixed(1)} MB, the image ${name}`);
  }

  const archive = await writeArchive({ node, program, folder });
  const megabytes = (statSync(archive).size / 1e6).toFixed(1);
  console.log(`${archive}: ${megabytes} MB, with Node ${node.version}`);
  console.log("To install it, copy it with SHA256SUMS and install.sh, and run: sh install.sh");
} catch (error) {
  console.error(`release: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 1;
}
