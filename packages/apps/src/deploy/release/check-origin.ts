/**
 * Keeps a release from going to the wrong place: over another project with the same name, or to
 * whichever cluster kubectl used last.
 */
import { hostname } from "node:os";
import { join } from "node:path";
import type { Io } from "@sagong/base/terminal";
import { kubeconfigPaths } from "@sagong/client/rest";
import { CommandError, type Session } from "@sagong/client/session";
import { askGit } from "../../project/find-author.ts";
import type { DevProject } from "../../project/load-project.ts";
import type { DeployedProjectFlags } from "./deployed-project.ts";
import type { ProjectOrigin, Release } from "./release.ts";

const MARKS_MAX = 8;

export async function findOrigin(folder: string, io: Io): Promise<ProjectOrigin> {
  const [prefix, urls, roots] = await Promise.all([
    askGit(folder, ["rev-parse", "--show-prefix"], io),
    askGit(folder, ["config", "--get-regexp", String.raw`^remote\..*\.url$`], io),
    askGit(folder, ["rev-list", "--max-parents=0", "HEAD"], io),
  ]);
  // Without the scheme, the login and the port, ssh and HTTPS give the same text.
  const remotes = urls
    .matchAll(/ (?:\w+:\/\/)?(?:[^/\s]*@)?([\w.-]+)(?::\d+(?=\/))?[:/]+(\S+?)(?:\.git)?\/?$/gm)
    .filter(([, host = ""]) => !host.startsWith("."))
    .map(([, host, path]) => `${host}/${path}`.toLowerCase());
  const marksOf = (list: Iterable<string>): readonly string[] =>
    [...list].slice(0, MARKS_MAX).map((one) => `${one}/${prefix}`.slice(0, -1));
  return {
    remotes: marksOf(remotes),
    roots: marksOf(roots.match(/\w+/g) ?? []),
    folder: `${hostname()}:${folder}`,
  };
}

/** Rejects with `CommandError` if the releases come from another repository or folder. */
export async function checkOrigin(
  releases: readonly Release[],
  { origin, project }: { readonly origin: ProjectOrigin; readonly project: DevProject },
  { io, namespace }: Pick<Session, "io" | "namespace">,
): Promise<void> {
  const known = releases.flatMap(({ content }) => content.origin ?? []);
  const last = known.at(-1);
  const isOwn = last
    ? known.some((one) => isSameOrigin(one, origin, project.isNamed === true))
    : await mayHaveCommits(releases, project.folder, io);
  if (isOwn) return;
  const source = last?.remotes[0] ?? last?.folder ?? "another repository";
  throw new CommandError(
    `namespace ${namespace} holds a project from ${source}, and this one would replace it and get its volumes. For a second project, add --project-name NAME. If both are the same project, add --adopt`,
  );
}

/** Throws `CommandError` if only the current context of `~/.kube/config` has chosen the cluster. */
export function checkFirstTarget(
  { kubeconfig, context }: DeployedProjectFlags,
  { io, server }: Pick<Session, "io" | "server">,
): void {
  if (kubeconfig !== undefined || context !== undefined) return;
  const paths = kubeconfigPaths({ kubeconfig, env: io.env });
  if (paths.some((path) => path.endsWith(join(".kube", "config"))))
    throw new CommandError(
      `a first release needs a named target, and kubectl's current context leads to ${server}. To use that cluster, add --context NAME. To use servers, name one: sagong deploy root@HOST`,
    );
}

/** Copies of one template share their first commit, so remotes decide first. */
function isSameOrigin(one: ProjectOrigin, other: ProjectOrigin, isNamed: boolean): boolean {
  for (const key of ["remotes", "roots"] as const) {
    if (one[key].length > 0 && other[key].length > 0)
      return one[key].some((mark) => other[key].includes(mark));
  }
  return isNamed || one.folder === other.folder;
}

/** The releases of version 0.3.0 name only their commits. A shallow clone may lack all of them. */
async function mayHaveCommits(
  releases: readonly Release[],
  folder: string,
  io: Io,
): Promise<boolean> {
  const commits = releases.flatMap(({ commit = "" }) => /^[\da-f]+/.exec(commit) ?? []);
  if (commits.length === 0) return true;
  if ((await askGit(folder, ["rev-parse", "--is-shallow-repository"], io)) !== "false") return true;
  const question = ["rev-list", "--ignore-missing", "--no-walk", ...commits];
  return (await askGit(folder, question, io)) !== "";
}
