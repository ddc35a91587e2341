/**
 * Reads the parts of a kubeconfig that a connection needs. Pure except for `readFile`. Relative
 * paths in a file refer to that file's folder.
 */
import { dirname, resolve } from "node:path";
import type { User } from "@sagong/api";
import { parseKubernetesYaml } from "@sagong/api/codec";
import { errorText, isRecord } from "@sagong/base";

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
  readonly server: string;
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
  /** User to impersonate. */
  readonly impersonated?: User | undefined;
}

/** An invalid kubeconfig. The message names the file, the field and the expected value. */
export class KubeconfigError extends Error {
  override readonly name: string = "KubeconfigError";
}

export interface KubeconfigSource {
  readonly path: string;
  readonly readFile: (path: string) => string;
  /** Context name. Default: the file's current context. */
  readonly context?: string | undefined;
}

/** Throws `KubeconfigError`. */
export function loadKubeconfig(source: KubeconfigSource): Kubeconfig {
  return loadMergedKubeconfig([source.path], source);
}

/**
 * Merges files by kubectl's rules. The first `current-context` counts. Each context, cluster and
 * user comes whole from the first file that has its name. Throws `KubeconfigError`.
 */
export function loadMergedKubeconfig(
  paths: readonly string[],
  { readFile, context: chosen }: Omit<KubeconfigSource, "path">,
): Kubeconfig {
  const files = paths.map((path) => parseFile({ path, readFile }));
  const contextName = chosen ?? files.map((file) => nameIn(file, "current-context")).find(Boolean);
  if (!contextName) throw mergeError(files, "current-context is not set");
  const context = findNamedEntry(files, "context", contextName);
  const { source: clusterSource, fields: cluster } = findNamedEntry(
    files,
    "cluster",
    nameIn(context, "cluster"),
  );
  const { source: userSource, fields: user } = findNamedEntry(
    files,
    "user",
    nameIn(context, "user"),
  );
  const server = nonEmptyString(cluster["server"]);
  if (!server)
    throw kubeconfigError(clusterSource, `cluster of context "${contextName}" has no server`);
  for (const unsupported of ["exec", "auth-provider"]) {
    if (user[unsupported] !== undefined) {
      throw kubeconfigError(
        userSource,
        `user of context "${contextName}" signs in by ${unsupported}: expected a client certificate or a token`,
      );
    }
  }
  const impersonated = impersonatedUserOf(userSource, user);
  return {
    path: clusterSource.path,
    server: server.replace(/\/+$/, ""),
    // The object service identifies clients only by their certificates.
    objectServer: impersonated
      ? undefined
      : nonEmptyString(extensionOf(cluster, OBJECTS_EXTENSION)?.["server"]),
    sshServers: sshServersOf(clusterSource, cluster),
    namespace: nameIn(context, "namespace") || "default",
    caData: dataOf(clusterSource, cluster, "certificate-authority"),
    skipTlsVerify: cluster["insecure-skip-tls-verify"] === true,
    tlsServerName: nonEmptyString(cluster["tls-server-name"]),
    certData: dataOf(userSource, user, "client-certificate"),
    keyData: dataOf(userSource, user, "client-key"),
    token: nonEmptyString(user["token"]),
    tokenFile: pathOf(userSource, user["tokenFile"]),
    impersonated,
  };
}

type Fields = Readonly<Record<string, unknown>>;

/** A whole file, or one of its entries. */
interface Section {
  readonly source: KubeconfigSource;
  readonly fields: Fields;
}

function parseFile(source: KubeconfigSource): Section {
  let value: unknown;
  try {
    value = parseKubernetesYaml(source.readFile(source.path)) ?? {};
  } catch (error) {
    throw kubeconfigError(source, errorText(error));
  }
  if (!isRecord(value)) throw kubeconfigError(source, "it is not a YAML mapping");
  return { source, fields: value };
}

function findNamedEntry(
  files: readonly Section[],
  item: "context" | "cluster" | "user",
  name: string,
): Section {
  const list = `${item}s`;
  for (const { source, fields: file } of files) {
    const entries = file[list] ?? [];
    if (!Array.isArray(entries) || !entries.every(isRecord))
      throw kubeconfigError(source, `${list}: expected a list of mappings`);
    const [entry, duplicate] = entries.filter((one) => one["name"] === name);
    if (!entry) continue;
    if (duplicate) throw kubeconfigError(source, `${list} has "${name}" more than once`);
    const fields = entry[item];
    if (!isRecord(fields)) throw kubeconfigError(source, `${list}: "${name}" has no ${item}`);
    return { source, fields };
  }
  throw mergeError(files, `${list} has no "${name}"`);
}

/** Empty if the field is not set. A wrong type is an error, because a default would select another target. */
function nameIn({ source, fields }: Section, field: string): string {
  const name = fields[field] ?? "";
  if (typeof name === "string") return name;
  throw kubeconfigError(source, `${field}: expected a text, found a value of type ${typeof name}`);
}

function impersonatedUserOf(source: KubeconfigSource, user: Fields): User | undefined {
  const name = nonEmptyString(user["as"]);
  const [groups, extra] = [user["as-groups"], user["as-user-extra"]];
  const uid = nonEmptyString(user["as-uid"]);
  if (name === undefined) {
    if (uid === undefined && groups === undefined && extra === undefined) return undefined;
    throw kubeconfigError(
      source,
      "users: as-uid, as-groups and as-user-extra expect a user in `as`",
    );
  }
  if (groups !== undefined && !isStringArray(groups))
    throw kubeconfigError(source, "users: as-groups: expected a list of texts");
  const values = extra ?? {};
  if (!isRecord(values) || !Object.values(values).every(isStringArray))
    throw kubeconfigError(source, "users: as-user-extra: expected lists of texts by their keys");
  return {
    name,
    ...(uid === undefined ? {} : { uid }),
    groups: groups ?? [],
    extra: values as Readonly<Record<string, readonly string[]>>, // Checked above.
  };
}

function sshServersOf(source: KubeconfigSource, cluster: Fields): readonly string[] | undefined {
  const servers = extensionOf(cluster, SSH_EXTENSION)?.["servers"];
  if (servers === undefined || (isStringArray(servers) && servers.length > 0)) return servers;
  throw kubeconfigError(
    source,
    `${SSH_EXTENSION}: servers is ${JSON.stringify(servers)}, expected a list such as [root@a]`,
  );
}

function extensionOf(cluster: Fields, name: string): Fields | undefined {
  const entries = cluster["extensions"];
  const found: unknown = (Array.isArray(entries) ? entries : []).find(
    (entry: unknown) => isRecord(entry) && entry["name"] === name,
  );
  const extension = isRecord(found) ? found["extension"] : undefined;
  return isRecord(extension) ? extension : undefined;
}

/** The value of `field-data` (base64), or the content of the file that `field` names. */
function dataOf(source: KubeconfigSource, fields: Fields, field: string): string | undefined {
  const data = nonEmptyString(fields[`${field}-data`]);
  if (data) return Buffer.from(data, "base64").toString("utf8");
  const path = pathOf(source, fields[field]);
  return path === undefined ? undefined : source.readFile(path);
}

function pathOf(source: KubeconfigSource, value: unknown): string | undefined {
  const path = nonEmptyString(value);
  return path === undefined ? undefined : resolve(dirname(source.path), path);
}

function mergeError(files: readonly Section[], what: string): KubeconfigError {
  return kubeconfigError({ path: files.map(({ source }) => source.path).join(":") }, what);
}

function kubeconfigError(source: Pick<KubeconfigSource, "path">, what: string): KubeconfigError {
  return new KubeconfigError(`Cannot use kubeconfig ${source.path}: ${what}`);
}

function nonEmptyString(value: unknown): string | undefined {
  return typeof value === "string" && value !== "" ? value : undefined;
}

function isStringArray(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((one) => typeof one === "string");
}
