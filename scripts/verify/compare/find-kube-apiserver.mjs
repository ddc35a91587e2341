// @ts-check
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";

/**
 * The kube-apiserver that `npm run tools` has installed. Undefined if there is none.
 * @returns {string | undefined}
 */
export function findKubeApiServer() {
  const path = fileURLToPath(new URL("../../../.tools/kube-apiserver", import.meta.url));
  return existsSync(path) ? path : undefined;
}
