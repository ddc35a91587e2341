/** Keeps the access to a project's servers out of images that are built from the project's folder. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ImageError } from "@sagong/node/images";
import { DEPLOY_FOLDER } from "../cluster-folder.js";
import { FilePatterns, patternLines } from "./file-patterns.js";

const ACCESS = `${DEPLOY_FOLDER}/kubeconfig`;

/** The first of `ignoreFiles` that exists is used. Throws `ImageError`. */
export function checkContext(folder: string, ignoreFiles: readonly string[]): void {
  const path = join(folder, ACCESS);
  if (!existsSync(path)) return;
  const file = ignoreFiles.find(existsSync);
  const patterns = patternLines(file === undefined ? "" : readFileSync(file, "utf8"));
  if (new FilePatterns(patterns).matches(ACCESS)) return;
  const place = file ?? ignoreFiles.find((one) => one === join(folder, ".dockerignore"));
  const advice =
    place === undefined ? "use another folder" : `add the line ${DEPLOY_FOLDER} to ${place}`;
  throw new ImageError(
    "invalid",
    `The image could contain ${path}, which gives full access to your servers: ${advice}`,
  );
}
