/**
 * Finds the cluster for a command or program, in kubectl's order: the given kubeconfig,
 * $KUBECONFIG, ./.sagong/kubeconfig, ~/.kube/config. If they name no server and the program runs in
 * a pod, that pod's cluster is used. An error ends the search: the next place has another cluster.
 */
import { accessSync, existsSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { errorText, hasCode } from "@sagong/base";
import { createProxySelector, type Environment, kubeconfigHomes } from "@sagong/base/real";
import { readTextFile } from "@sagong/base/text-file";
import { checkConflicts, chooseContext, type ChosenContext, usesTls } from "./choose-context.ts";
import { execConfigOf } from "./exec-config.ts";
import { inClusterConfig } from "./in-cluster-config.ts";
import { type Kubeconfig, loadKubeconfig, resolveContext } from "./kubeconfig.ts";
import { KubeconfigError, type MergedKubeconfig, mergeKubeconfigs } from "./merge-kubeconfigs.ts";

export interface KubeconfigChoice {
  /** Path of the file. Undefined: determined by the environment. */
  readonly kubeconfig: string | undefined;
  readonly context: string | undefined;
  /** `--as`, which completes a user that has only `as-groups`. See also `withImpersonation`. */
  readonly as?: string | undefined;
  readonly env: Environment;
  /** Folder with the pod's service account. Default: the folder that Kubernetes mounts. */
  readonly accountFolder?: string;
}

/** The file of a project's servers. It leads to production, so only the user may choose it. */
const SERVERS_KUBECONFIG = ".sagong-deploy/kubeconfig";
const FOLDER_KUBECONFIG = join(".sagong", "kubeconfig");

/** Reads the user's own kubeconfig as kubectl does. Throws `KubeconfigError`. */
export function findKubeconfig(choice: KubeconfigChoice): Kubeconfig {
  const { kubeconfig, context, env } = choice;
  const paths = kubeconfigPaths(choice);
  const isNamed = kubeconfig !== undefined || Boolean(env["KUBECONFIG"]);
  if (!isNamed && paths[0] === FOLDER_KUBECONFIG)
    return loadKubeconfig({ path: FOLDER_KUBECONFIG, context, isUntrusted: true });
  const pod = inClusterConfig(env, choice.accountFolder);
  const mayBeMissing = pod && kubeconfig === undefined;
  const merged = mergeKubeconfigs(mayBeMissing ? paths.filter(mayExist) : paths, readTextFile);
  const fallback = pod && fallBackToPod(pod, merged, context);
  if (fallback) return withProxy(fallback, env);
  if (merged.path === "") throw notFoundError();
  const chosen = chooseContext(merged, context);
  const user = choice.as ? { ...chosen.user, as: choice.as } : chosen.user;
  const namespace = chosen.namespace ?? pod?.namespace;
  return withProxy(resolveWithExec({ ...chosen, user, namespace }, env), env);
}

/** The files in which `findKubeconfig` looks. They may not exist. */
export function kubeconfigPaths({
  kubeconfig,
  env,
}: Pick<KubeconfigChoice, "kubeconfig" | "env">): readonly string[] {
  if (kubeconfig !== undefined) return [kubeconfig];
  const list = env["KUBECONFIG"] ?? "";
  if (list !== "") {
    const named = list.split(delimiter).filter((path) => path !== "");
    const existing = named.filter(mayExist);
    return existing.length > 0 ? existing : named.slice(0, 1); // The error names this file.
  }
  const inHomes = kubeconfigHomes(env).map((home) => join(home, ".kube", "config"));
  const usual = [FOLDER_KUBECONFIG, ...inHomes];
  // A place counts only if its folder is visible: the working folder may belong to another user.
  return usual.filter((path) => existsSync(`${dirname(path)}/`) && mayExist(path)).slice(0, 1);
}

/** Undefined if the files say more about the connection than a namespace. */
function fallBackToPod(
  pod: Kubeconfig,
  merged: MergedKubeconfig,
  name: string | undefined = merged.currentContext,
): Kubeconfig | undefined {
  if (name === undefined) return pod;
  const context = merged.contexts.get(name);
  if (!context) return undefined;
  const { path, namespace = pod.namespace } = context;
  const cluster = merged.clusters.get(context.cluster ?? "") ?? { path };
  const user = merged.users.get(context.user ?? "") ?? { path };
  if (cluster.server || cluster["proxy-url"] || user.as) return undefined;
  // Invalid entries are an error even though they stay unused.
  resolveWithExec({ name, isOneOfSeveral: false, namespace, server: "", cluster, user }, {});
  return { ...pod, namespace };
}

function resolveWithExec(chosen: ChosenContext, env: Environment): Kubeconfig {
  checkConflicts(chosen);
  const config = resolveContext(chosen, readTextFile);
  const exec = execConfigOf(chosen, config.caData, env);
  // Like kubectl, this sends no credentials without TLS, and prefers those in the file to `exec`.
  if (!usesTls(config.server))
    return { ...config, token: undefined, tokenFile: undefined, basicAuth: undefined };
  const { token, tokenFile, basicAuth, certData } = config;
  return token || tokenFile || basicAuth || certData ? config : { ...config, exec };
}

function withProxy(config: Kubeconfig, env: Environment): Kubeconfig {
  if (config.sshServers) return { ...config, proxyUrl: undefined }; // The tunnel begins on loopback.
  try {
    const proxyUrl = config.proxyUrl ?? createProxySelector(env)(new URL(config.server))?.href;
    return { ...config, proxyUrl };
  } catch (error) {
    throw new KubeconfigError(`Cannot choose a proxy for ${config.server}: ${errorText(error)}`);
  }
}

function notFoundError(): KubeconfigError {
  const advice = existsSync(SERVERS_KUBECONFIG)
    ? `. For this project's servers, add --kubeconfig ${SERVERS_KUBECONFIG}, or first run: export KUBECONFIG="$PWD/${SERVERS_KUBECONFIG}"`
    : "";
  return new KubeconfigError(
    `Cannot find a kubeconfig: expected the path of one, $KUBECONFIG, ./.sagong/kubeconfig (made by sagong start) or ~/.kube/config${advice}`,
  );
}

/** Unlike `existsSync`, this is true in a folder without permission. Reading then reports the error. */
function mayExist(path: string): boolean {
  try {
    accessSync(path);
    return true;
  } catch (error) {
    return !hasCode(error, "ENOENT");
  }
}
