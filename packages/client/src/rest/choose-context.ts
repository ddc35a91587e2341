/** Selects the cluster and the user of a context, and checks them as client-go does. Pure. */
import {
  checkEntries,
  type Entry,
  kubeconfigError,
  type MergedKubeconfig,
} from "./merge-kubeconfigs.ts";

export interface ChosenContext {
  readonly name: string;
  readonly isOneOfSeveral: boolean;
  readonly namespace: string | undefined;
  /** The URL, with a scheme and without a final slash. */
  readonly server: string;
  readonly cluster: Entry<"cluster">;
  readonly user: Entry<"user">;
}

/** Throws `KubeconfigError` where kubectl would try localhost:8080. */
export function chooseContext(
  merged: MergedKubeconfig,
  name: string | undefined = merged.currentContext,
): ChosenContext {
  if (!name) throw kubeconfigError(merged, "current-context is not set");
  const context = merged.contexts.get(name);
  if (!context) throw kubeconfigError(merged, `contexts has no "${name}"`);
  const { cluster: clusterName = "", user: userName = "", namespace, path } = context;
  const cluster = merged.clusters.get(clusterName);
  checkEntries(context, cluster, merged.users.get(userName));
  if (!cluster) throw kubeconfigError(merged, `clusters has no "${clusterName}"`);
  if (!cluster.server) throw kubeconfigError(cluster, `cluster of context "${name}" has no server`);
  const url = cluster.server.includes("://") ? cluster.server : `http://${cluster.server}`;
  if (!/^https?:/i.test(url) || !URL.canParse(url))
    throw kubeconfigError(cluster, `server is "${cluster.server}", expected https://HOST:PORT`);
  const server = url.replace(/\/+$/, "");
  const user = merged.users.get(userName);
  if (!user && userName !== "" && usesTls(server))
    throw kubeconfigError(merged, `users has no "${userName}"`);
  const isOneOfSeveral = merged.contexts.size > 1;
  return { name, isOneOfSeveral, namespace, server, cluster, user: user ?? { path } };
}

export function usesTls(server: string): boolean {
  return /^https:/i.test(server);
}

/** Throws `KubeconfigError` for fields that exclude each other. */
export function checkConflicts({ name, server, cluster, user }: ChosenContext): void {
  const exclude = <E extends { path: string }>(entry: E, ...fields: (keyof E & string)[]): void => {
    if (fields.every((field) => entry[field]))
      throw kubeconfigError(entry, `context "${name}" has ${fields.join(" and ")}, expected one`);
  };
  exclude(cluster, "certificate-authority", "certificate-authority-data");
  exclude(user, "exec", "auth-provider");
  exclude(user, "token", "username");
  exclude(user, "token", "password");
  if (user["client-certificate"] || user["client-certificate-data"]) {
    exclude(user, "client-certificate", "client-certificate-data");
    exclude(user, "client-key", "client-key-data");
    if (!user["client-key"] && !user["client-key-data"])
      throw kubeconfigError(user, `context "${name}" has a client certificate, expected its key`);
  }
  if (!usesTls(server)) return;
  exclude(user, "tokenFile", "username");
  exclude(cluster, "insecure-skip-tls-verify", "certificate-authority");
  exclude(cluster, "insecure-skip-tls-verify", "certificate-authority-data");
}

export function extensionOf({ extensions = [] }: Entry<"cluster">, name: string): unknown {
  return extensions.find((one) => one.name === name)?.extension;
}
