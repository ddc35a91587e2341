/**
 * Lists the private files of the person who started the cluster: the home folder, kubeconfig files
 * and the SSH agent. Host processes must not use these by accident. Pure.
 */
import { basename, dirname, join, relative } from "node:path";
import type { ContainerConfig } from "../../model/container-config.ts";

export interface HostSecrets {
  /** Undefined if there is none, or if it is `/`. */
  readonly home: string | undefined;
  /** Single files and sockets to hide. They may be outside of the home folder. */
  readonly files: readonly string[];
}

export function hostSecrets(env: Readonly<Record<string, string | undefined>>): HostSecrets {
  const { HOME: home = "/", KUBECONFIG: configs = "", SSH_AUTH_SOCK: agent = "" } = env;
  return {
    home: isFolder(home) ? join(home, ".") : undefined,
    files: [...configs.split(":"), agent].filter((path) => path.startsWith("/")),
  };
}

/**
 * Returns the paths that a container needs, relative to the home folder: the agent's own folder,
 * volumes, PATH folders, and projects that the command names. Returns undefined if the container's
 * working folder is the home folder itself.
 */
export function visibleInHome(
  home: string,
  config: Pick<ContainerConfig, "args" | "command" | "env" | "mounts" | "workingDir">,
  agentDir: string,
): readonly string[] | undefined {
  const { command, args, env, mounts, workingDir } = config;
  const folders = (env.find(({ name }) => name === "PATH")?.value ?? "").split(":");
  const exact = [
    agentDir,
    ...mounts.map(({ hostPath }) => hostPath),
    ...(workingDir === undefined ? [] : [workingDir]),
    ...folders.map((folder) => installRootOf(folder, home)),
  ].filter((path) => path === home || path.startsWith(`${home}/`));
  if (exact.includes(home)) return undefined;
  const named = [...command, ...args].flatMap((text) => homeFoldersMentionedIn(text, home));
  const all = [...exact.map((path) => relative(home, path)), ...named];
  const isBelow = (path: string): boolean => all.some((other) => path.startsWith(`${other}/`));
  return [...new Set(all)].filter((path) => !isBelow(path)).toSorted();
}

/**
 * Returns the installation folder of a PATH entry, because programs need the libraries next to it:
 * `versions/20/lib` for `versions/20/bin`.
 */
function installRootOf(folder: string, home: string): string {
  const above = dirname(folder);
  return basename(folder) === "bin" && above !== home ? above : folder;
}

/**
 * Returns the folders directly below the home folder that a command or script names. Hidden folders
 * are omitted, because they contain settings and credentials.
 */
function homeFoldersMentionedIn(text: string, home: string): readonly string[] {
  return text
    .split(`${home}/`)
    .slice(1)
    .flatMap((rest) => /^[^./\s"'`:;,|&()<>$][^/\s"'`:;,|&()<>$]*/.exec(rest)?.[0] ?? []);
}

function isFolder(home: string): boolean {
  return home.startsWith("/") && join(home, ".") !== "/";
}
