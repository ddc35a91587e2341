/**
 * Writes the files of a release: the archive, `install.sh` and `SHA256SUMS`. The archive has one
 * folder, which runs where it is unpacked:
 *
 *   sagong                         starts the program with the Node beside it
 *   node, NODE-LICENSE
 *   node-packages                  Debian's packages that this Node needs, one per line
 *   package.json, bin, dist        the package `sagong`, with LICENSE and dist/LICENCES.txt
 *   node_modules                   its dependencies, each with its licence
 *   install.sh                     for `--remove`
 */
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import {
  chmodSync,
  createWriteStream,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { fileURLToPath } from "node:url";
import { constants, createGzip } from "node:zlib";
import { SAGONG_VERSION } from "@sagong/base";
import { waitForExit } from "@sagong/base/terminal";
import type { ArchiveNode } from "./inspect-node.js";
import { copyFiles, programFiles, type ProgramLocation } from "./program-files.js";

export interface ArchiveOptions {
  readonly node: ArchiveNode;
  /** `entry` is the module in `codeDir` that starts the program. */
  readonly program: ProgramLocation & { readonly entry: string };
  /** Folder for the files. */
  readonly folder: string;
  /** Whether to compress less, which saves more time than the upload of the larger file costs. */
  readonly isQuick?: boolean;
}

/** The first release lacks this file. Its version number does not tell it from later builds. */
export const NODE_PACKAGES_FILE = "node-packages";

const INSTALLER = new URL("../../programs/install.sh", import.meta.url);
const LAUNCHER = new URL("../../programs/sagong.sh", import.meta.url);
const PROGRAMS = ["sagong", "node", "install.sh"];
const NAME_START = `sagong-${SAGONG_VERSION}-linux-`;

/**
 * Resolves with the path of the archive. Archives of the same version for other processors stay in
 * the folder and in its checksum file.
 */
export async function writeArchive({
  node,
  program,
  folder,
  isQuick = false,
}: ArchiveOptions): Promise<string> {
  const name = `${NAME_START}${node.arch}`;
  const archive = join(folder, `${name}.tar.gz`);
  mkdirSync(folder, { recursive: true });
  const staging = mkdtempSync(join(folder, ".staging-"));
  try {
    const entry = join(staging, "sagong.mjs");
    writeFileSync(entry, `import "../dist/${program.entry}";\n`);
    const files = new Map([
      ...programFiles({ ...program, arch: node.arch }),
      ["bin/sagong.mjs", entry],
      ["sagong", fileURLToPath(LAUNCHER)],
      ["install.sh", fileURLToPath(INSTALLER)],
      ["node", node.path],
      ["NODE-LICENSE", node.licence],
    ]);
    const licence = join(program.packageDir, "LICENSE"); // The workspaces of a clone have none.
    if (existsSync(licence)) files.set("LICENSE", licence);
    copyFiles(files, join(staging, name));
    writeFileSync(join(staging, name, NODE_PACKAGES_FILE), node.packages.join("\n"));
    for (const path of PROGRAMS) chmodSync(join(staging, name, path), 0o755);
    await pack(staging, name, isQuick ? constants.Z_BEST_SPEED : constants.Z_DEFAULT_COMPRESSION);
    renameSync(join(staging, "archive"), archive);
  } finally {
    rmSync(staging, { recursive: true });
  }
  writeFileSync(join(folder, "install.sh"), readFileSync(INSTALLER), { mode: 0o755 });
  writeChecksums(folder);
  return archive;
}

/** Packs the folder `name` of `staging` into its file `archive`. */
async function pack(staging: string, name: string, level: number): Promise<void> {
  // GNU tar and BSD tar know these words. The variable keeps macOS' metadata out.
  const command = 'COPYFILE_DISABLE=1 exec tar --owner=0 --group=0 --numeric-owner -cf - "$0"';
  const tar = spawn("sh", ["-c", command, name], { cwd: staging });
  const [code, problem] = await Promise.all([
    waitForExit(tar),
    text(tar.stderr),
    pipeline(tar.stdout, createGzip({ level }), createWriteStream(join(staging, "archive"))),
  ]);
  if (code !== 0) throw new Error(`Cannot pack ${name}: ${problem.trim()}`);
}

function writeChecksums(folder: string): void {
  const archives = readdirSync(folder).filter(
    (file) => file.startsWith(NAME_START) && file.endsWith(".tar.gz"),
  );
  const lines = [...archives.sort(), "install.sh"].map((file) => {
    const sum = createHash("sha256").update(readFileSync(join(folder, file)));
    return `${sum.digest("hex")}  ${file}\n`;
  });
  writeFileSync(join(folder, "SHA256SUMS"), lines.join(""));
}
