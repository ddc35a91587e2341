/**
 * Watches the files of a compose project, and reports the service and the rule that each change
 * matches.
 */
import { existsSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Clock } from "@sagong/base";
import type { WatchRule, Workload } from "@sagong/compose";
import { FilePatterns } from "../../project/build/file-patterns.ts";
import { ALWAYS_IGNORED, ruleFilter } from "./ignored-files.ts";
import { isFile, mountedPaths } from "./prepare-shared-folders.ts";
import { rulesOf } from "./sync-or-rebuild.ts";
import { type EndWatch, watchPath } from "./watch-path.ts";

export interface FileChange {
  readonly workload: Workload;
  readonly rule: WatchRule;
  /** Relative to the rule's path; "" for the path itself. */
  readonly paths: readonly string[];
}

export interface WatchRulesOptions {
  readonly clock: Clock;
  /** Data folder of the cluster, which may be below a watched folder. */
  readonly dataDir: string;
  readonly onChange: (change: FileChange) => void;
  readonly onError: (sentence: string) => void;
  /** Changes after this time count, even if they were made before the watch began. */
  readonly sinceMs?: number | undefined;
}

/** Starts a watch for each rule. */
export function watchRules(
  workloads: readonly Workload[],
  { dataDir, onChange, ...common }: WatchRulesOptions,
): readonly EndWatch[] {
  const mounted = workloads.flatMap(({ mounts }) =>
    mountedPaths(mounts).map(({ source }) => source),
  );
  return workloads.flatMap((workload) =>
    rulesOf(workload, mounted).map((rule) => {
      const filter = ruleFilter(workload, rule, dataDir);
      return watchPath(rule.path, {
        ...common,
        isIgnored: filter.isIgnored,
        onChange: (all) => {
          const paths = all.filter(filter.isWanted);
          if (paths.length > 0) onChange({ workload, rule, paths });
        },
      });
    }),
  );
}

/** The paths that `initial_sync` copies, folders before their content. */
export function initialPaths(
  workload: Workload,
  rule: WatchRule,
  dataDir: string,
): readonly string[] {
  const filter = ruleFilter(workload, rule, dataDir);
  const listPathsBelow = (path: string): readonly string[] => {
    const absolute = join(rule.path, path);
    const names = isFile(absolute) ? [] : readdirSync(absolute, { withFileTypes: true });
    return names
      .map((entry) => ({ name: join(path, entry.name), isFolder: entry.isDirectory() }))
      .filter(({ name }) => !filter.isIgnored(name))
      .flatMap(({ name, isFolder }) => [
        ...(filter.isWanted(name) ? [name] : []),
        ...(isFolder ? listPathsBelow(name) : []),
      ]);
  };
  if (isFile(rule.path)) return [""];
  return existsSync(rule.path) ? listPathsBelow("") : [];
}

/** Watches the files that describe the project itself. */
export function watchSources(
  paths: readonly string[],
  {
    dataDir,
    ...common
  }: Omit<WatchRulesOptions, "onChange"> & {
    readonly onChange: () => void;
  },
): readonly EndWatch[] {
  const ignored = new FilePatterns(ALWAYS_IGNORED);
  return paths.map((path) =>
    watchPath(resolve(path), {
      ...common,
      isIgnored: (name) => ignored.matches(name) || resolve(path, name) === dataDir,
    }),
  );
}
