/**
 * Reads the parts of a kubeconfig that a connection needs. Pure except for `readFile`. Relative
 * paths in a file refer to that file's folder.
 */
import { dirname, resolve } from "node:path";
import type { User } from "@sagong/api";
import { errorText, isRecord } from "@sagong/base";
import { parseProxyUrl } from "@sagong/base/real";
import { readTextFile } from "@sagong/base/text-file";
import { chooseContext, type ChosenContext, extensionOf, usesTls } from "./choose-context.ts";
import type { ExecConfig } from "./exec-config.ts";
import { type Entry, kubeconfigError, mergeKubeconfigs } from "./merge-kubeconfigs.ts";

/**
 * Name of the extension in a cluster entry that contains the address of the gRPC object service.
 * Other clients ignore and keep unknown extensions, as client-go does.
 */
export const OBJECTS_EXTENSION = "sagong.dev/objects";
/** Name of the extension that lists the ssh destinations through which commands reach the server. */
export const SSH_EXTENSION = "sagong.dev/ssh";

export interface Kubeconfig {
  /** Path of the file that names the server. */
  readonly path?: string;
  /** Name of the chosen context, if the files have several. */
  readonly contextAmongSeveral?: string | undefined;
  readonly server: string;
  /** The proxy for all connections. Undefined: they are direct, whatever the environment says. */
  readonly proxyUrl?: string | undefined;
  /** URL of the gRPC object service. Undefined if the file does not name one, for example for other API servers. */
  readonly objectServer: string | undefined;
  /** Destinations of ssh, if the server's port is closed. They are not validated yet. */
  readonly sshServers?: readonly string[] | undefined;
  readonly namespace: string;
  readonly caData: string | undefined;
  readonly skipTlsVerify: boolean;
  /** `tls-server-name`: expected name in the server's certificate, if it differs from the host. */
  readonly tlsServerName?: string | undefined;
  readonly certData: string | undefined;
  readonly keyData: string | undefined;
  readonly token: string | undefined;
  /** Absolute path. The file is read for each request, because its token is replaced from time to time. */
  readonly tokenFile?: string | undefined;
  /** `username:password`. */
  readonly basicAuth?: string | undefined;
  /** The program that signs in. Only `findKubeconfig` sets it. */
  readonly exec?: ExecConfig | undefined;
  /** User to impersonate. */
  readonly impersonated?: User | undefined;
}

export interface KubeconfigSource {
  readonly path: string;
  /** Default: reads from the disk. */
  readonly readFile?: (path: string) => string;
  /** Context name. Default: the file's current context. */
  readonly context?: string | undefined;
  /**
   * Whether somebody else may have written the file: a server, or the author of a cloned project.
   * Such a file must not start ssh, choose a proxy, or send a local file as its token.
   */
  readonly isUntrusted?: boolean;
}

/**
 * Reads the file of a component, a webhook or a data folder. It never leads to the start of a
 * program by `exec`, and ignores the environment. Throws `KubeconfigError`.
 */
export function loadKubeconfig(source: KubeconfigSource): Kubeconfig {
  const { path, context, readFile = readTextFile, isUntrusted = false } = source;
  // A mistake in an entry that the user has added must not stop the cluster.
  const merged = mergeKubeconfigs([path], readFile, { checksUnused: false });
  const chosen = chooseContext(merged, context);
  const { name, cluster, user } = chosen;
  const powers = {
    exec: user.exec,
    tokenFile: user.tokenFile,
    "proxy-url": cluster["proxy-url"],
    [SSH_EXTENSION]: extensionOf(cluster, SSH_EXTENSION),
  };
  const [power] = Object.entries(powers).find(([, value]) => value) ?? [];
  if (isUntrusted && power)
    throw kubeconfigError(
      source,
      `context "${name}" has ${power}, which is allowed only in ~/.kube/config, or in a file that you name with --kubeconfig or $KUBECONFIG`,
    );
  if (user.exec)
    throw kubeconfigError(
      source,
      `user of context "${name}" signs in by exec: expected a client certificate or a token`,
    );
  return resolveContext(chosen, readFile);
}

/** Resolves everything but `exec`. Throws `KubeconfigError`. */
export function resolveContext(
  chosen: ChosenContext,
  readFile: (path: string) => string,
): Kubeconfig {
  const { server, cluster, user, namespace = "default" } = chosen;
  /** The value of `FIELD-data`, or the content of the file that `FIELD` names. */
  const dataOf = (
    entry: Entry<"cluster"> & Entry<"user">,
    field: "certificate-authority" | "client-certificate" | "client-key",
  ): string | undefined => {
    const data = entry[`${field}-data`];
    if (data) return Buffer.from(data, "base64").toString("utf8");
    const path = pathOf(entry, entry[field]);
    try {
      return path && readFile(path);
    } catch (error) {
      throw kubeconfigError(entry, `${field}: ${errorText(error)}`);
    }
  };
  const impersonated = impersonatedUserOf(user);
  const proxyUrl = proxyUrlOf(cluster);
  const certData = dataOf(user, "client-certificate");
  const providerToken = usesTls(server) ? providerTokenOf(user) : undefined;
  return {
    path: cluster.path,
    contextAmongSeveral: chosen.isOneOfSeveral ? chosen.name : undefined,
    server,
    proxyUrl,
    // The object service identifies clients only by their certificates, and is reached directly.
    objectServer: impersonated || proxyUrl ? undefined : objectServerOf(cluster),
    sshServers: sshServersOf(cluster),
    namespace,
    caData: dataOf(cluster, "certificate-authority"),
    skipTlsVerify: cluster["insecure-skip-tls-verify"] === true,
    tlsServerName: cluster["tls-server-name"],
    certData,
    keyData: certData && dataOf(user, "client-key"),
    token: user.token ?? (user.tokenFile || user.username ? undefined : providerToken),
    tokenFile: pathOf(user, user.tokenFile),
    basicAuth: user.username && `${user.username}:${user.password ?? ""}`,
    impersonated,
  };
}

/** `oidc` is the only provider that kubectl still has. kubectl renews its token in the file. */
function providerTokenOf(user: Entry<"user">): string | undefined {
  if (!user["auth-provider"]) return undefined;
  const { name = "", config = {} } = user["auth-provider"];
  if (name === "oidc" && config["id-token"]) return config["id-token"];
  throw kubeconfigError(
    user,
    `auth-provider is "${name}", expected oidc with an id-token, or exec instead`,
  );
}

function impersonatedUserOf(user: Entry<"user">): User | undefined {
  const { as: name, "as-uid": uid, "as-groups": groups = [], "as-user-extra": extra = {} } = user;
  if (name) return { name, ...(uid === undefined ? {} : { uid }), groups, extra };
  if (!uid && groups.length === 0 && Object.keys(extra).length === 0) return undefined;
  throw kubeconfigError(user, "users: as-uid, as-groups and as-user-extra expect a user in `as`");
}

function proxyUrlOf(cluster: Entry<"cluster">): string | undefined {
  try {
    return cluster["proxy-url"] && parseProxyUrl("proxy-url", cluster["proxy-url"]).href;
  } catch (error) {
    throw kubeconfigError(cluster, errorText(error));
  }
}

function objectServerOf(cluster: Entry<"cluster">): string | undefined {
  const extension = extensionOf(cluster, OBJECTS_EXTENSION);
  const server = isRecord(extension) ? extension["server"] : undefined;
  return typeof server === "string" && server !== "" ? server : undefined;
}

function sshServersOf(cluster: Entry<"cluster">): readonly string[] | undefined {
  const extension = extensionOf(cluster, SSH_EXTENSION);
  const servers = isRecord(extension) ? extension["servers"] : undefined;
  if (servers === undefined || (isStringArray(servers) && servers.length > 0)) return servers;
  throw kubeconfigError(
    cluster,
    `${SSH_EXTENSION}: servers is ${JSON.stringify(servers)}, expected a list such as [root@a]`,
  );
}

function pathOf(entry: { readonly path: string }, path: string | undefined): string | undefined {
  return path && resolve(dirname(entry.path), path);
}

function isStringArray(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((one) => typeof one === "string");
}
