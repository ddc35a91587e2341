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
 *
 * The same files give the same bytes: order, modes, owners and times are fixed.
 */
import { createHash } from "node:crypto";
import {
  createWriteStream,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join, posix } from "node:path";
import { pipeline } from "node:stream/promises";
import { fileURLToPath } from "node:url";
import { constants, createGzip } from "node:zlib";
import { SAGONG_VERSION } from "@sagong/base";
import { TAR_END, tarHeader, tarPadding } from "@sagong/node/images";
import type { ArchiveNode } from "./inspect-node.ts";
import { ancestors, programFiles, type ProgramLocation } from "./program-files.ts";

export interface ArchiveOptions {
  readonly node: ArchiveNode;
  /** `entry` is the module in `codeDir` that starts the program. */
  readonly program: ProgramLocation & { readonly entry: string };
  /** Folder for the files. */
  readonly folder: string;
  /** Whether to compress less, which saves more time than the upload of the larger file costs. */
  readonly isQuick?: boolean;
}

/** Lists the Debian packages that the archive's Node needs. */
export const NODE_PACKAGES_FILE = "node-packages";

const INSTALLER = new URL("../../programs/install.sh", import.meta.url);
const LAUNCHER = new URL("../../programs/sagong.sh", import.meta.url);
const PROGRAMS = ["sagong", "node", "install.sh"];
const RELEASE_FILE = /^sagong-(.+?)(?:-linux-\w+)?\.(?:tar\.gz|oci\.tar|tgz|cdx\.json)$/;
/** The time of all files, as in npm's packages. GNU tar warns about the time 0. */
const MTIME_SECONDS = 499_162_500;

/**
 * Resolves with the path of the archive. The checksum file also lists the folder's other files of
 * this version, such as archives for other processors.
 */
export async function writeArchive({
  node,
  program,
  folder,
  isQuick = false,
}: ArchiveOptions): Promise<string> {
  const name = `sagong-${SAGONG_VERSION}-linux-${node.arch}`;
  const archive = join(folder, `${name}.tar.gz`);
  const starter = Buffer.from(`import "../dist/${program.entry}";\n`);
  const files = new Map<string, string | Buffer>([
    ...programFiles({ ...program, arch: node.arch }),
    ["bin/sagong.mjs", starter],
    ["bin/etcd.mjs", starter],
    ["sagong", fileURLToPath(LAUNCHER)],
    ["install.sh", fileURLToPath(INSTALLER)],
    ["node", node.path],
    ["NODE-LICENSE", node.licence],
    [NODE_PACKAGES_FILE, Buffer.from(node.packages.join("\n"))],
  ]);
  const licence = join(program.packageDir, "LICENSE"); // The workspaces of a clone have none.
  if (existsSync(licence)) files.set("LICENSE", licence);
  const level = isQuick ? constants.Z_BEST_SPEED : constants.Z_DEFAULT_COMPRESSION;
  const unfinished = join(folder, `.${name}`);
  mkdirSync(folder, { recursive: true });
  try {
    await pipeline(packFiles(name, files), createGzip({ level }), createWriteStream(unfinished));
    renameSync(unfinished, archive);
  } finally {
    rmSync(unfinished, { force: true });
  }
  writeFileSync(join(folder, "install.sh"), readFileSync(INSTALLER), { mode: 0o755 });
  writeChecksums(folder);
  return archive;
}

/** Yields a tar archive with the folder `top`. Each file is given by its content or its source path. */
function* packFiles(top: string, files: ReadonlyMap<string, string | Buffer>): Generator<Buffer> {
  const paths = new Set([...files.keys()].flatMap((path) => ancestors(path)));
  for (const path of [...paths].sort()) {
    const entry = { name: posix.join(top, path), mtimeSeconds: MTIME_SECONDS };
    const source = files.get(path);
    if (source === undefined) {
      yield tarHeader({ ...entry, type: "directory", mode: 0o755 });
      continue;
    }
    const content = typeof source === "string" ? readFileSync(source) : source;
    const mode = PROGRAMS.includes(path) ? 0o755 : 0o644;
    yield tarHeader({ ...entry, type: "file", mode, size: content.length });
    yield content;
    yield tarPadding(content.length);
  }
  yield TAR_END;
}

function writeChecksums(folder: string): void {
  const files = readdirSync(folder).filter(
    (file) => RELEASE_FILE.exec(file)?.[1] === SAGONG_VERSION,
  );
  const lines = [...files.sort(), "install.sh"].map((file) => {
    const sum = createHash("sha256").update(readFileSync(join(folder, file)));
    return `${sum.digest("hex")}  ${file}\n`;
  });
  writeFileSync(join(folder, "SHA256SUMS"), lines.join(""));
}
