/** Recognizes the files of an app by a quick look, without reading the app. */
import { existsSync, readdirSync, statSync } from "node:fs";
import { dirname, extname, join, resolve } from "node:path";
import { CLUSTER_FOLDER } from "@sagong/base/terminal";
import { readAsciiFile } from "@sagong/base/text-file";
import { COMPOSE_NAMES } from "@sagong/compose";

const RENDERED_FILE = /^(?:kustomization\.ya?ml|Kustomization|Chart\.yaml)$/;
const MANIFESTS = [".yaml", ".yml", ".json"];

/** Whether a file or a folder has something to run. */
export function hasApp(path: string): boolean {
  if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) return isManifest(path);
  return readdirSync(path).some(
    (name) =>
      COMPOSE_NAMES.some((one) => one === name) ||
      RENDERED_FILE.test(name) ||
      (MANIFESTS.includes(extname(name)) && isManifest(join(path, name))),
  );
}

/**
 * Compose also looks for its file in parent folders. In that case, the parent folder's cluster is
 * used.
 */
export function defaultDataDir(workingDir: string): string {
  const own = resolve(workingDir, CLUSTER_FOLDER);
  if (existsSync(own) || hasApp(workingDir)) return own;
  const parent = findComposeFolder(resolve(workingDir));
  return parent === undefined ? own : join(parent, CLUSTER_FOLDER);
}

function findComposeFolder(folder: string): string | undefined {
  if (COMPOSE_NAMES.some((name) => existsSync(join(folder, name)))) return folder;
  return folder === dirname(folder) ? undefined : findComposeFolder(dirname(folder));
}

function isManifest(path: string): boolean {
  const isFile = statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;
  return isFile && /\bapiVersion"?\s*:/.test(readAsciiFile(path));
}
