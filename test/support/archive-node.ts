import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { errorText } from "@sagong/base";
import { inspectNode } from "@sagong/orchestrator/archive";
import { repositoryRoot } from "./repository-root.ts";

/**
 * Returns a Node that may go into an archive: this one, the first such Node on the PATH, or the
 * copy that `npm run tools` has made. The builds of conda-forge need libraries that a bare machine lacks.
 */
export function findArchiveNode(): string {
  const copy = join(repositoryRoot(), ".tools/node-with-licence/bin/node");
  const refusals: string[] = [];
  for (const path of [process.execPath, ...nodesOnPath(), copy]) {
    try {
      return inspectNode(path).path;
    } catch (error) {
      refusals.push(errorText(error));
    }
  }
  throw new Error(refusals.join("\n"));
}

function nodesOnPath(): readonly string[] {
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  return folders.map((folder) => join(folder, "node")).filter((path) => existsSync(path));
}
