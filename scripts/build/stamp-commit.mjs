// @ts-check
/**
 * Writes the commit of a build into the bundle. `kubectl version` shows it, and Kubernetes'
 * conformance tests expect one. It is empty for a build outside a git checkout.
 */
import { spawnSync } from "node:child_process";

const CONSTANT = /(\bSAGONG_COMMIT = )"[0-9a-f]*"/;

/** @param {string} root Folder of the sources. */
export function commitOf(root) {
  const { status, stdout } = spawnSync("git", ["rev-parse", "HEAD"], {
    cwd: root,
    encoding: "utf8",
  });
  return status === 0 ? stdout.trim() : "";
}

/**
 * @param {string} code The source of `packages/base/src/versions.ts`.
 * @param {string} commit
 */
export function withCommitStamp(code, commit) {
  return code.replace(CONSTANT, `$1"${commit}"`);
}
