/** The release archive for servers: made from the running program, or named with `--archive`. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { errorText, SAGONG_VERSION } from "@sagong/base";
import { CommandError } from "@sagong/client/session";
import {
  type ArchiveNode,
  findOwnProgram,
  inspectNode,
  NODE_PACKAGES_FILE,
  writeArchive,
} from "@sagong/orchestrator/archive";
import { compareVersions, VERSION_MIN } from "./plan-servers.ts";

export interface ArchiveChoice {
  /** An archive of `npm run release`, or its folder. Default: this program. */
  readonly archive?: string | undefined;
  /** Node for the archive of this program. Default: the running one. */
  readonly serverNode?: string | undefined;
}

export interface ServerArchives {
  readonly version: string;
  /** Debian's packages that its Node needs. */
  readonly packages: readonly string[];
  /** The processors for which there is an archive. */
  readonly archs: readonly string[];
  /** Resolves with the paths of the archive, its checksums and the installer. */
  files(arch: string): Promise<readonly string[]>;
  close(): void;
}

export const ARCHIVE_ADVICE =
  "Set --server-node to a Node for the servers, or --archive to the result of `npm run release`";
const ARCHIVE_NAME = /^sagong-([\w.+-]+)-linux-(x64|arm64)\.tar\.gz$/;
const COMPANIONS = ["SHA256SUMS", "install.sh"];

/** Checks the choice, and packs nothing yet. Throws `CommandError`. */
export function chooseArchives({ archive, serverNode }: ArchiveChoice): ServerArchives {
  if (archive !== undefined && serverNode !== undefined)
    throw new CommandError("expected either --archive or --server-node");
  if (archive !== undefined) return findArchives(archive);
  let node: ArchiveNode;
  try {
    node = inspectNode(serverNode ?? process.execPath);
  } catch (error) {
    throw new CommandError(`${errorText(error)}. ${ARCHIVE_ADVICE}`);
  }
  let folder: string | undefined;
  let written: Promise<string> | undefined;
  return {
    version: SAGONG_VERSION,
    packages: node.packages,
    archs: [node.arch],
    files: async () => {
      folder ??= mkdtempSync(join(tmpdir(), "sagong-archive-"));
      written ??= writeArchive({ node, program: findOwnProgram(), folder, isQuick: true });
      return withCompanions(await written);
    },
    close: () => {
      if (folder !== undefined) rmSync(folder, { recursive: true });
    },
  };
}

function findArchives(path: string): ServerArchives {
  const refusal = (why: string): Error => new CommandError(`--archive ${path}: ${why}`);
  if (!existsSync(path)) throw refusal("it does not exist");
  const isFolder = statSync(path).isDirectory();
  const folder = isFolder ? path : dirname(path);
  const found = (isFolder ? readdirSync(path) : [basename(path)]).flatMap((name) => {
    const [, version, arch] = ARCHIVE_NAME.exec(name) ?? [];
    return version === undefined || arch === undefined ? [] : [{ name, version, arch }];
  });
  const [version, ...others] = new Set(found.map((one) => one.version));
  if (version === undefined)
    throw refusal("expected sagong-VERSION-linux-ARCH.tar.gz, or its folder");
  if (others.length > 0)
    throw refusal(`expected one version, found ${[version, ...others].join(", ")}`);
  if (compareVersions(version, VERSION_MIN) < 0)
    throw refusal(`it has Sagong ${version}, expected ${VERSION_MIN} or later`);
  const lacking = COMPANIONS.find((name) => !existsSync(join(folder, name)));
  if (lacking !== undefined) throw refusal(`expected ${lacking} beside the archive`);
  return {
    version,
    packages: found.flatMap(({ name }) => readNodePackages(join(folder, name))),
    archs: found.map(({ arch }) => arch),
    files: (arch) =>
      Promise.resolve(withCompanions(join(folder, `sagong-${version}-linux-${arch}.tar.gz`))),
    close: () => {},
  };
}

/** Empty for a damaged archive, which the installer refuses. */
function readNodePackages(archive: string): readonly string[] {
  const file = `${basename(archive, ".tar.gz")}/${NODE_PACKAGES_FILE}`;
  const { error, stdout } = spawnSync("tar", ["-xzOf", resolve(archive), file], {
    encoding: "utf8",
  });
  if (error) throw new CommandError(`cannot read ${archive} with tar: ${error.message}`);
  return stdout.match(/\S+/g) ?? [];
}

function withCompanions(archive: string): readonly string[] {
  return [archive, ...COMPANIONS.map((name) => join(dirname(archive), name))];
}
