// @ts-check
/**
 * Writes the store's OCI image. It has no base image and no shell:
 *
 *     /usr/local/bin/etcd, sagong   start the program, which is the store under the first name
 *     /opt/sagong                   Node, the package and its dependencies
 *     /lib…                         the C libraries that these load, from this machine
 *
 * The same files give the same bytes.
 */
import { execFileSync } from "node:child_process";
import {
  chmodSync,
  createWriteStream,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { SAGONG_VERSION } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { buildImage, ImageStore, saveArchive } from "@sagong/node/images";
import { copyFiles } from "../../packages/orchestrator/src/archive/program-files.ts";
import { root } from "../lib/prepare.mjs";

const HOME = "opt/sagong";
const LAUNCHERS = ["usr/local/bin/etcd", "usr/local/bin/sagong"];
const LAUNCHER = `#!/${HOME}/node\nimport("/${HOME}/dist/program.js");\n`;
/** The licences of the C libraries, where Debian and Ubuntu keep them. */
const LICENCES = [
  "/usr/share/doc/libc6/copyright",
  "/usr/share/doc/libstdc++6/copyright",
  "/usr/share/common-licenses/LGPL-2.1",
  "/usr/share/common-licenses/GPL-3",
];
const MTIME_SECONDS = 499_162_500;

/**
 * Resolves with the image's name. `files` are those of the package, by their relative path.
 * @param {{ node: { path: string, licence: string }, files: ReadonlyMap<string, string>, path: string }} options
 */
export async function writeStoreImage({ node, files, path }) {
  const scratch = mkdtempSync(join(tmpdir(), "sagong-image-"));
  try {
    const folder = join(scratch, "root");
    writeRoot(
      folder,
      new Map([
        ...files,
        ["node", node.path],
        ["NODE-LICENSE", node.licence],
        ["LICENSE", `${root}LICENSE`],
      ]),
    );
    const store = await ImageStore.open(join(scratch, "store"), realClock());
    const config = { Cmd: ["etcd"], ExposedPorts: { "2379/tcp": {}, "2380/tcp": {} } };
    // kubeadm lets its users choose the repository and the tag, but always names the image etcd.
    const image = await buildImage(store, `localhost/sagong/etcd:${SAGONG_VERSION}`, {
      folder,
      config,
    });
    await pipeline(saveArchive(store, [image]), createWriteStream(path));
    return image.name;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** @param {string} folder @param {ReadonlyMap<string, string>} files the content of `HOME` */
function writeRoot(folder, files) {
  const programs = [...files].filter(([name]) => name === "node" || /(?<!musl)\.node$/.test(name));
  const linked = execFileSync(
    "ldd",
    programs.map(([, source]) => source),
    { encoding: "utf8" },
  );
  const libraries = linked.match(/\/\S+(?= \(0x)/g) ?? [];
  const system = [...libraries, ...LICENCES.filter((path) => existsSync(path))];
  copyFiles(files, join(folder, HOME));
  copyFiles(new Map(system.map((path) => [path.slice(1), path])), folder);
  mkdirSync(join(folder, "usr/local/bin"), { recursive: true });
  for (const name of LAUNCHERS) writeFileSync(join(folder, name), LAUNCHER);
  const executable = new Set([
    ...LAUNCHERS,
    `${HOME}/node`,
    ...libraries.map((path) => path.slice(1)),
  ]);
  for (const name of [".", ...readdirSync(folder, { recursive: true, encoding: "utf8" })]) {
    const path = join(folder, name);
    chmodSync(path, executable.has(name) || statSync(path).isDirectory() ? 0o755 : 0o644);
    utimesSync(path, MTIME_SECONDS, MTIME_SECONDS);
  }
}
