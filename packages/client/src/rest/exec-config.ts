/** Reads a user's `exec`, which names a program that signs in (KEP-541). Pure. */
import { dirname, resolve } from "node:path";
import type { Environment } from "@sagong/base/real";
import { type ChosenContext, extensionOf, usesTls } from "./choose-context.ts";
import { kubeconfigError } from "./merge-kubeconfigs.ts";

export interface ExecConfig {
  readonly apiVersion: string;
  /** An absolute path, or a name to find in `searchPath`. */
  readonly command: string;
  /** The caller's PATH. The variables of the kubeconfig do not change the search. */
  readonly searchPath: string;
  readonly args: readonly string[];
  readonly env: Environment;
  readonly interactiveMode: (typeof MODES)[number];
  readonly installHint: string | undefined;
  /** `spec.cluster` of the request, if the program asks for it. */
  readonly cluster: object | undefined;
}

const GROUP = "client.authentication.k8s.io";
const VERSIONS = [`${GROUP}/v1`, `${GROUP}/v1beta1`];
const MODES = ["Never", "IfAvailable", "Always"] as const;

/** Throws `KubeconfigError`. */
export function execConfigOf(
  { name: context, server, cluster, user }: ChosenContext,
  caData: string | undefined,
  env: Environment,
): ExecConfig | undefined {
  if (!user.exec) return undefined;
  const { apiVersion = "", command = "", args = [], env: variables = [], installHint } = user.exec;
  const invalid = (field: string, value: string, expected: string): Error =>
    kubeconfigError(
      user,
      `context "${context}": exec.${field} is "${value}", expected ${expected}`,
    );
  if (command === "") throw invalid("command", command, "a program");
  if (apiVersion === "" || (usesTls(server) && !VERSIONS.includes(apiVersion)))
    throw invalid("apiVersion", apiVersion, VERSIONS.join(" or "));
  const hasDefaultMode = /\/v1(?:alpha|beta)1$/.test(apiVersion);
  const { interactiveMode: mode = hasDefaultMode ? "IfAvailable" : "" } = user.exec;
  const interactiveMode = MODES.find((one) => one === mode);
  if (!interactiveMode) throw invalid("interactiveMode", mode, MODES.join(" or "));
  if (variables.some(({ name }) => !name)) throw invalid("env.name", "", "a name");
  const clusterInfo = {
    server: cluster.server,
    "tls-server-name": cluster["tls-server-name"],
    "insecure-skip-tls-verify": cluster["insecure-skip-tls-verify"] || undefined,
    "certificate-authority-data": caData && Buffer.from(caData).toString("base64"),
    "proxy-url": cluster["proxy-url"],
    "disable-compression": cluster["disable-compression"] || undefined,
    config: extensionOf(cluster, `${GROUP}/exec`) ?? null,
  };
  return {
    apiVersion,
    command: command.includes("/") ? resolve(dirname(user.path), command) : command,
    searchPath: env["PATH"] ?? "",
    args,
    env: { ...env, ...Object.fromEntries(variables.map(({ name, value = "" }) => [name, value])) },
    interactiveMode,
    installHint,
    cluster: user.exec.provideClusterInfo ? clusterInfo : undefined,
  };
}
