/**
 * Finds the API server and the service account for a program that runs in a pod, like client-go's
 * `InClusterConfig`.
 */
import { existsSync, readFileSync } from "node:fs";
import { isIPv6 } from "node:net";
import { join } from "node:path";
import { ACCOUNT_FOLDER } from "@sagong/api";
import type { Kubeconfig } from "./kubeconfig.ts";

/** Undefined outside of a pod, and in a pod without a token. */
export function inClusterConfig(
  env: Readonly<Record<string, string | undefined>>,
  folder: string = ACCOUNT_FOLDER,
): Kubeconfig | undefined {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = env;
  const tokenFile = join(folder, "token");
  if (!host || !port || !existsSync(tokenFile)) return undefined;
  const read = (name: string): string | undefined =>
    existsSync(join(folder, name)) ? readFileSync(join(folder, name), "utf8") : undefined;
  return {
    server: apiServerUrl(host, port),
    objectServer: undefined,
    namespace: env["POD_NAMESPACE"] || read("namespace")?.trim() || "default",
    caData: read("ca.crt"),
    skipTlsVerify: false,
    certData: undefined,
    keyData: undefined,
    token: undefined,
    tokenFile,
  };
}

export function apiServerUrl(host: string, port: string): string {
  return `https://${isIPv6(host) ? `[${host}]` : host}:${port}`;
}
