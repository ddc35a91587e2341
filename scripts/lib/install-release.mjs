// @ts-check
/**
 * Builds the released versions from the repository's history, as the same packages that users have
 * installed. Upgrade tests run them beside the current version. Each package is bundled with the
 * libraries of its own lock file. Only the native modules come from the clone.
 */
import { execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { root } from "./prepare.mjs";

/** The last release, and one that writes the older formats of the store. */
export const COMMITS = ["ade8ad53", "63f924d5c"];
const SHIPPED = ["package.json", "bin", "dist"];

/** Builds each release in `.tools/released/COMMIT` if it is missing. @param {string} tools */
export async function installRelease(tools) {
  for (const commit of COMMITS) await installCommit(tools, commit);
}

/** @param {string} tools @param {string} commit */
async function installCommit(tools, commit) {
  const folder = join(tools, "released", commit);
  if (existsSync(folder)) return;
  if (!hasCommit(commit)) {
    console.error(
      `Cannot build a release: the clone lacks commit ${commit}; run git fetch --unshallow. ` +
        "Tests of upgrades are skipped",
    );
    return;
  }
  console.log(`Building the release ${commit} …`);
  mkdirSync(join(tools, "released"), { recursive: true });
  const sources = mkdtempSync(join(realpathSync(tools), "release-"));
  try {
    await bundle(commit, sources);
    const packed = join(sources, "packed");
    mkdirSync(packed);
    for (const name of SHIPPED) renameSync(join(sources, name), join(packed, name));
    renameSync(packed, folder);
  } finally {
    rmSync(sources, { recursive: true, force: true });
  }
}

/** @param {string} commit */
function hasCommit(commit) {
  try {
    execFileSync("git", ["cat-file", "-e", `${commit}^{commit}`], { cwd: root, stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
}

/** Writes the sources and libraries of a commit into a folder. @param {string} commit @param {string} folder */
export function unpackCommit(commit, folder) {
  const archive = execFileSync("git", ["archive", commit], {
    cwd: root,
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  execFileSync("tar", ["-x", "-C", folder], { input: archive });
  // The bundler is the only tool that is needed. The other tools are half of the installation.
  const manifest = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  const devDependencies = { rolldown: manifest.devDependencies.rolldown };
  writeFileSync(join(folder, "package.json"), JSON.stringify({ ...manifest, devDependencies }));
  const args = ["ci", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"];
  execFileSync("npm", args, { cwd: folder, stdio: ["ignore", "ignore", "inherit"] });
}

/** Bundles the commit with its own scripts. @param {string} commit @param {string} folder */
async function bundle(commit, folder) {
  unpackCommit(commit, folder);
  // The bundler stamps the program with git's HEAD, which would otherwise be that of the clone.
  const head = execFileSync("git", ["rev-parse", commit], { cwd: root });
  for (const name of ["objects", "refs"])
    mkdirSync(join(folder, ".git", name), { recursive: true });
  writeFileSync(join(folder, ".git/HEAD"), head);
  /** @param {string} path */
  const load = (path) => import(pathToFileURL(join(folder, path)).href);
  const hasBuildFolder = existsSync(join(folder, "scripts/build"));
  const page = `scripts/${hasBuildFolder ? "build" : "lib"}/build-page.mjs`;
  await (await load(page)).buildPage();
  const scripts = hasBuildFolder ? "scripts/build" : "scripts";
  const { bundlePrograms } = await load(`${scripts}/bundle/bundle-programs.mjs`);
  const { dependencies, peerDependencies } = JSON.parse(
    readFileSync(join(folder, "package.json"), "utf8"),
  );
  const external = Object.keys({ ...dependencies, ...peerDependencies });
  await bundlePrograms({ root: `${folder}/`, folder: join(folder, "dist"), external });
  if (hasBuildFolder) return; // Its bundler includes the next step.
  const { shareShapes } = await load("scripts/lib/shared-shapes.mjs");
  shareShapes(join(folder, "dist"));
}
