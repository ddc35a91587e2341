/**
 * Decides which files in a watched folder are ignored. These are version control files, installed
 * packages, editor files, files that the rule ignores, and files in `.dockerignore`.
 */
import { join, relative } from "node:path";
import type { WatchRule, Workload } from "@sagong/compose";
import { dockerfilePath, ignoredPatterns, ignoreFiles } from "../../project/build/build-files.ts";
import { FilePatterns } from "../../project/build/file-patterns.ts";
import { isFile } from "./prepare-shared-folders.ts";
import { isWithin } from "./sync-or-rebuild.ts";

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
  const ofBuild = dockerIgnore(workload, rule, dataDir);
  return {
    isIgnored: (path) => {
      const absolute = join(rule.path, path);
      return (
        ignored.matchesWholeFolder(path) || absolute === dataDir || ofBuild.isIgnored(absolute)
      );
    },
    isWanted: (path) =>
      path === "" ||
      (!ignored.matches(path) &&
        ofBuild.isWanted(join(rule.path, path)) &&
        (included.isEmpty || included.matches(path))),
  };
}

/**
 * Returns a filter for absolute paths, by `.dockerignore`. A rule for a single file always
 * applies.
 */
function dockerIgnore({ build }: Workload, rule: WatchRule, dataDir: string): RuleFilter {
  if (!build || isFile(rule.path)) return { isIgnored: () => false, isWanted: () => true };
  const { context } = build;
  const patterns = new FilePatterns(ignoredPatterns(build, dataDir));
  // The builder reads these files even if the patterns match them.
  const own = [dockerfilePath(build), ...ignoreFiles(build)];
  const isListed = (path: string): boolean => isWithin(path, context) && !own.includes(path);
  return {
    isIgnored: (path) =>
      isListed(path) &&
      patterns.matchesWholeFolder(relative(context, path)) &&
      !own.some((one) => one?.startsWith(`${path}/`)),
    isWanted: (path) => !isListed(path) || !patterns.matches(relative(context, path)),
  };
}
