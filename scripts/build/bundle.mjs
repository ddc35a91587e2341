// @ts-check
/**
 * `npm run bundle`: builds the files of the package `sagong` in `dist/`. npm also runs it
 * (`prepare`) when it packs the clone or installs from its URL.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { writeCommonJsEntries } from "./bundle/host-entries.mjs";
import { findLibraries, formatLicences } from "./bundle/libraries.mjs";
import { formatSbom, packageSbom } from "./bundle/sbom.mjs";
import { commitOf } from "./stamp-commit.mjs";
import { install, root } from "../lib/prepare.mjs";

if (!isInstallInClone()) {
  install(); // `npm pack` in a fresh clone has no dependencies yet, and the bundler is one of them.
  const { bundlePrograms } = await import("./bundle/bundle-programs.mjs");
  const { writeDeclarations } = await import("./bundle/write-declarations.mjs");
  const { buildPage } = await import("./build-page.mjs");
  const manifest = JSON.parse(readFileSync(`${root}package.json`, "utf8"));
  const { dependencies, peerDependencies, exports } = manifest;
  const folder = `${root}dist`;
  const external = Object.keys({ ...dependencies, ...peerDependencies });
  const page = await buildPage();
  const programs = await bundlePrograms({ root, folder, external });
  writeDeclarations(`${folder}/types`);
  const required = Object.values(exports).flatMap(
    (one) => one.require?.replace("./dist/", "") ?? [],
  );
  writeCommonJsEntries(folder, required);
  const libraries = findLibraries(root, [...programs, ...page]);
  writeFileSync(`${folder}/LICENCES.txt`, formatLicences(libraries));
  const { packages } = JSON.parse(readFileSync(`${root}package-lock.json`, "utf8"));
  const sbom = packageSbom(packages, libraries, commitOf(root));
  writeFileSync(`${folder}/sbom.cdx.json`, formatSbom(sbom));
}

/**
 * Whether npm runs `prepare` only because of `npm ci` or `npm install` in a clone. Such an
 * installation does not need the bundled package, and a clone that does not compile must still get
 * its dependencies.
 */
function isInstallInClone() {
  const { npm_lifecycle_event: event, npm_command: command, INIT_CWD: startedIn } = process.env;
  if (event !== "prepare" || command === "pack" || command === "publish") return false;
  return startedIn === process.cwd();
}
