/**
 * Settings of `sagong kv` for a cluster whose folder is on this machine: endpoints, certificates
 * and hints for errors.
 */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { readEnvironmentFile } from "@sagong/orchestrator/parts";
import { StatusCode } from "@sagong/rpc";

/** Default data directory of `sagong start`. */
const CLUSTER_FOLDER = ".sagong";

export type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Returns etcdctl's variables for the cluster in the current folder, so that `sagong kv` uses that
 * cluster instead of etcd's default port. Undefined if there is no cluster or if the caller names
 * endpoints.
 */
export function clusterEnvironment(
  args: readonly string[],
  env: Environment,
): Environment | undefined {
  if ((env["ETCDCTL_ENDPOINTS"] ?? "") !== "") return undefined;
  if (hasEndpointsFlag(args)) return undefined;
  return readEnvironmentFile(CLUSTER_FOLDER);
}

/** Whether ETCDCTL_ENDPOINTS or the current folder names a store, and no Kubernetes cluster is at hand. */
export function namesStoreOnly(env: Environment): boolean {
  const local = readEnvironmentFile(CLUSTER_FOLDER);
  if (local?.["KUBECONFIG"]) return false;
  const endpoints = env["ETCDCTL_ENDPOINTS"] || local?.["ETCDCTL_ENDPOINTS"];
  const kubeconfig = env["KUBECONFIG"];
  const other = kubeconfig ? readEnvironmentFile(dirname(kubeconfig)) : undefined;
  return !!endpoints && endpoints !== other?.["ETCDCTL_ENDPOINTS"];
}

export function hasEndpointsFlag(args: readonly string[]): boolean {
  return args.some((word) => /^--endpoints(?:=|$)/.test(word));
}

export interface WholeStoreAccess {
  readonly endpoints: readonly string[];
  readonly cacert: string;
  readonly cert: string;
  readonly key: string;
}

/**
 * Credentials that also give access to the control plane's keys. A complete backup needs these
 * keys. Undefined unless the endpoints belong to the cluster in the current folder or to
 * KUBECONFIG's cluster.
 */
export function wholeStoreAccess(
  endpoints: readonly string[],
  env: Environment,
): WholeStoreAccess | undefined {
  const kubeconfig = env["KUBECONFIG"] ?? "";
  for (const folder of [CLUSTER_FOLDER, ...(kubeconfig === "" ? [] : [dirname(kubeconfig)])]) {
    const access = storeAccessIn(folder);
    const known = access?.endpoints.map(hostPortOf);
    if (!access || !endpoints.every((endpoint) => known?.includes(hostPortOf(endpoint)))) continue;
    return { ...access, endpoints: endpoints.map((endpoint) => `https://${hostPortOf(endpoint)}`) };
  }
  return undefined;
}

/**
 * Credentials for the whole store of the cluster in `folder`. Undefined without a cluster or its
 * certificate.
 */
export function storeAccessIn(folder: string): WholeStoreAccess | undefined {
  const endpoints = readEnvironmentFile(folder)?.["ETCDCTL_ENDPOINTS"]?.split(",");
  const file = (name: string): string => join(folder, "pki", "etcd", name);
  if (!endpoints || !existsSync(file("admin.key"))) return undefined;
  return {
    endpoints: endpoints.map((endpoint) => `https://${hostPortOf(endpoint)}`),
    cacert: file("ca.crt"),
    cert: file("admin.crt"),
    key: file("admin.key"),
  };
}

/** Hint for the error if a client may not read the whole store. */
export const WHOLE_STORE_HINT: string = `; only the user root (--user) can read a whole store; for a cluster, use its own certificates, where DIR is its --data-dir (${CLUSTER_FOLDER}): --endpoints=https://… --cacert=DIR/pki/etcd/ca.crt --cert=DIR/pki/etcd/admin.crt --key=DIR/pki/etcd/admin.key`;

/** `host:port` of an endpoint. */
function hostPortOf(endpoint: string): string {
  return endpoint.replace(/^https?:\/\//, "");
}

/** Advice for an error from the cluster in the current folder. Undefined if there is no advice. */
export function clusterHint(code: StatusCode, cluster: Environment): string | undefined {
  const pki = `${CLUSTER_FOLDER}/pki/etcd`;
  switch (code) {
    case StatusCode.unavailable:
    case StatusCode.deadlineExceeded:
      return `The endpoints come from ./${CLUSTER_FOLDER}: is its cluster running (sagong start)? To use others, set --endpoints.`;
    case StatusCode.permissionDenied:
      return (
        "The control plane's keys can only be read with its certificates: " +
        `--endpoints=${(cluster["ETCDCTL_ENDPOINTS"] ?? "").replaceAll("http:", "https:")} ` +
        `--cacert=${pki}/ca.crt --cert=${pki}/admin.crt --key=${pki}/admin.key`
      );
    default:
      return undefined;
  }
}
