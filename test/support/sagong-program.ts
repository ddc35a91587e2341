import { join } from "node:path";
import { repositoryRoot } from "./repository-root.ts";

/** Path of the clone's program `sagong`. */
export const SAGONG: string = join(repositoryRoot(), "packages/cli/bin/sagong.mjs");
