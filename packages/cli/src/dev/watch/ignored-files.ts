/**
 * Decides which files of a watched folder are ignored: files of version control, installed packages
 * and editors, files that the rule ignores, and files in `.dockerignore`.
 */
import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import type { WatchRule, Workload } from "@sagong/compose";
import { diskFiles } from "../../import/disk-files.js";
import { FilePatterns, patternLines } from "./file-patterns.js";
import { isFile } from "./prepare-shared-folders.js";
import { isWithin } from "./sync-or-rebuild.js";

/** Patterns for version control, installed packages and temporary files of editors. */
export const ALWAYS_IGNORED: readonly string[] = [
  "**/.git",
  "**/node_modules",
  "**/*~",
  "**/.*.sw?",
  "**/4913",
  "**/.#*",
  "**/#*#",
  "**/*___jb_???___",
  "**/.DS_Store",
];

export interface RuleFilter {
  /** Whether a relative path and everything below it are ignored. */
  readonly isIgnored: (path: string) => boolean;
  readonly isWanted: (path: string) => boolean;
}

export function ruleFilter(workload: Workload, rule: WatchRule, dataDir: string): RuleFilter {
  const ignored = new FilePatterns([...ALWAYS_IGNORED, ...rule.ignore]);
  const included = new FilePatterns(rule.include);
  const ofBuild = dockerIgnore(workload, rule);
  return {
    isIgnored: (path) => {
      const absolute = join(rule.path, path);
      return ignored.matchesAllOf(path) || absolute === dataDir || ofBuild(absolute);
    },
    isWanted: (path) =>
      path === "" || (!ignored.matches(path) && (included.isEmpty || included.matches(path))),
  };
}

/**
 * Returns a test for the absolute paths that the build ignores. A rule for a single file always
 * applies.
 */
function dockerIgnore(
  { buildArguments = [] }: Workload,
  rule: WatchRule,
): (path: string) => boolean {
  const context = buildArguments.at(-1);
  const file = join(context ?? "", ".dockerignore");
  if (context === undefined || isFile(rule.path) || !existsSync(file)) return () => false;
  const patterns = new FilePatterns(patternLines(diskFiles(undefined).text(file)));
  return (path) => isWithin(path, context) && patterns.matchesAllOf(relative(context, path));
}
