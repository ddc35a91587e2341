// @ts-check
/**
 * Writes the files of a release: the archive, `install.sh` and `SHA256SUMS`. The archive has one
 * folder, which runs where it is unpacked:
 *
 *   sagong                         starts the program with the Node beside it
 *   node, NODE-LICENSE
 *   package.json, bin, dist        the package `sagong`, with LICENSE and dist/LICENCES.txt
 *   node_modules                   its dependencies, each with its licence
 *   install.sh                     for `--remove`
 */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { copyFiles, programFiles } from "../../../packages/cli/dist/in-container/program-files.js";
import { root } from "../../lib/prepare.mjs";

const INSTALLER = `${root}scripts/build/release/install.sh`;
const PROGRAMS = ["sagong", "node", "install.sh"];

/**
 * Returns the path of the archive. Archives of the same version for other processors stay in the
 * folder and in its checksum file.
 * @param {{ node: import("./inspect-node.mjs").ReleaseNode, folder: string }} options
 */
export function writeRelease({ node, folder }) {
  const { version } = JSON.parse(readFileSync(`${root}package.json`, "utf8"));
  const start = `sagong-${version}-linux-`;
  const name = `${start}${node.arch}`;
  const files = new Map([
    ...programFiles({ packageDir: root, codeDir: `${root}dist`, arch: node.arch }),
    ["bin/sagong.mjs", `${root}bin/sagong.mjs`],
    ["LICENSE", `${root}LICENSE`],
    ["sagong", `${root}scripts/build/release/sagong.sh`],
    ["install.sh", INSTALLER],
    ["node", node.path],
    ["NODE-LICENSE", node.licence],
  ]);
  const archive = join(folder, `${name}.tar.gz`);
  mkdirSync(folder, { recursive: true });
  const staging = mkdtempSync(join(folder, ".staging-"));
  try {
    copyFiles(files, join(staging, name));
    for (const program of PROGRAMS) chmodSync(join(staging, name, program), 0o755);
    // GNU tar and BSD tar know these flags. The variable keeps macOS' metadata out.
    const words = ["--owner=0", "--group=0", "--numeric-owner", "-czf", "archive", name];
    execFileSync("tar", words, { cwd: staging, env: { ...process.env, COPYFILE_DISABLE: "1" } });
    renameSync(join(staging, "archive"), archive);
  } finally {
    rmSync(staging, { recursive: true });
  }
  writeFileSync(join(folder, "install.sh"), readFileSync(INSTALLER), { mode: 0o755 });
  const archives = readdirSync(folder).filter(
    (file) => file.startsWith(start) && file.endsWith(".tar.gz"),
  );
  const lines = [...archives.sort(), "install.sh"].map((file) => {
    const sum = createHash("sha256").update(readFileSync(join(folder, file)));
    return `${sum.digest("hex")}  ${file}\n`;
  });
  writeFileSync(join(folder, "SHA256SUMS"), lines.join(""));
  return archive;
}
