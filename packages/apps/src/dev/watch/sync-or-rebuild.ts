/**
 * Decides what a changed file leads to: a copy into the containers, a command, a restart or a new
 * image.
 */
import { relative } from "node:path";
import { type Build, isRemoteContext, type WatchRule, type Workload } from "@sagong/compose";
import { dockerfilePath } from "../../project/build/build-files.ts";
import { isFile, mountedPaths } from "./prepare-shared-folders.ts";

export interface ChangeEffect {
  /** Whether the file is copied into the running containers. */
  readonly isCopied: boolean;
  /** The next step, if there is one. */
  readonly next: "exec" | "restart" | "rebuild" | undefined;
}

const NEXT = {
  sync: undefined,
  "sync+exec": "exec",
  "sync+restart": "restart",
  restart: "restart",
  rebuild: "rebuild",
} as const;

export function effectOf({ action, target }: Pick<WatchRule, "action" | "target">): ChangeEffect {
  return { isCopied: target !== undefined, next: NEXT[action] };
}

/**
 * Returns the rules in `develop.watch`, plus one rule per mounted file. The extra rules are needed
 * because a container keeps the old file if an editor replaces it. A service with its own image and
 * no rules is rebuilt after a change.
 */
export function rulesOf(
  { watch = [], mounts, build }: Workload,
  mounted: readonly string[],
): readonly WatchRule[] {
  const simple = { ignore: [], include: [], initialSync: false };
  const files = mountedPaths(mounts)
    .filter(({ source }) => isFile(source))
    .map(({ source, target }): WatchRule => ({ ...simple, path: source, target, action: "sync" }));
  if (watch.length > 0 || !build) return [...watch, ...files];
  if (mounted.some((path) => isWithin(build.context, path))) return files;
  const rebuilds = [...new Set(buildPaths(build))]
    .filter((path) => !mounted.some((folder) => isWithin(path, folder)))
    .map((path): WatchRule => {
      // Containers see changes in mounted folders without a new image, and may write there themselves.
      const ignore = mounted.filter((one) => isWithin(one, path)).map((one) => relative(path, one));
      return { ...simple, ignore, action: "rebuild", path };
    });
  return [...rebuilds, ...files];
}

/** The files and folders of this machine that a build reads. */
function buildPaths(build: Build): readonly string[] {
  const dockerfile = dockerfilePath(build);
  return [
    ...[build.context, ...Object.values(build.contexts)].filter((one) => !isRemoteContext(one)),
    ...(dockerfile === undefined || isWithin(dockerfile, build.context) ? [] : [dockerfile]),
    ...Object.values(build.serviceContexts).flatMap((one) => buildPaths(one.build)),
  ];
}

export function isWithin(path: string, folder: string): boolean {
  return path === folder || path.startsWith(`${folder}/`);
}
