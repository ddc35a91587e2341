/**
 * Finds the cluster for a command or program, in kubectl's order: the given kubeconfig,
 * $KUBECONFIG, ./.sagong/kubeconfig, ~/.kube/config. If none exists and the program runs in a pod,
 * that pod's cluster is used. An error ends the search, because the next place has another cluster.
 */
import { accessSync, existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { hasCode } from "@sagong/base";
import { inClusterConfig } from "./in-cluster-config.js";
import { type Kubeconfig, KubeconfigError, loadMergedKubeconfig } from "./kubeconfig.js";

export interface KubeconfigChoice {
  /** Path of the file. Undefined: determined by the environment. */
  readonly kubeconfig: string | undefined;
  readonly context: string | undefined;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Folder with the pod's service account. Default: the folder that Kubernetes mounts. */
  readonly accountFolder?: string;
}

/** `sagong deploy` writes this file. It leads to production, so only the user may choose it. */
const SERVERS_KUBECONFIG = ".sagong-deploy/kubeconfig";

/** Merges the files of $KUBECONFIG, as kubectl does. Throws `KubeconfigError`. */
export function findKubeconfig(choice: KubeconfigChoice): Kubeconfig {
  const { context } = choice;
  const paths = kubeconfigPaths(choice);
  if (paths.length > 0)
    return loadMergedKubeconfig(paths, { context, readFile: (file) => readFileSync(file, "utf8") });
  const own = context === undefined ? inClusterConfig(choice.env, choice.accountFolder) : undefined;
  if (own) return own;
  const advice = existsSync(SERVERS_KUBECONFIG)
    ? `. For this project's servers, add --kubeconfig ${SERVERS_KUBECONFIG}, or first run: export KUBECONFIG="$PWD/${SERVERS_KUBECONFIG}"`
    : "";
  throw new KubeconfigError(
    `Cannot find a kubeconfig: expected the path of one, $KUBECONFIG, ./.sagong/kubeconfig (made by sagong start) or ~/.kube/config${advice}`,
  );
}

/** The files in which `findKubeconfig` looks. They may not exist. */
export function kubeconfigPaths({
  kubeconfig,
  env,
}: Pick<KubeconfigChoice, "kubeconfig" | "env">): readonly string[] {
  if (kubeconfig !== undefined) return [kubeconfig];
  const list = env["KUBECONFIG"] ?? "";
  if (list !== "") {
    const named = list.split(":").filter((path) => path !== "");
    const existing = named.filter(mayExist);
    return existing.length > 0 ? existing : named.slice(0, 1); // The error names this file.
  }
  const home = env["HOME"];
  const usual = [
    join(".sagong", "kubeconfig"),
    ...(home === undefined ? [] : [join(home, ".kube", "config")]),
  ];
  // A place counts only if its folder is visible: the working folder may belong to another user.
  return usual.filter((path) => existsSync(`${dirname(path)}/`) && mayExist(path)).slice(0, 1);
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
