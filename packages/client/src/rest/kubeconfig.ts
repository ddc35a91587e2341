/**
 * Reads the parts of a kubeconfig that a connection needs. Pure except for `readFile`. Relative
 * paths in the file refer to its folder.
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

export interface Kubeconfig {
  /** Path of the file. */
  readonly path?: string;
  readonly server: string;
  /** URL of the gRPC object service. Undefined if the file does not name one, for example for other API servers. */
  readonly objectServer: string | undefined;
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
  const file = parseFile(source);
  const contextName = source.context ?? nonEmptyString(file["current-context"]);
  if (!contextName) throw kubeconfigError(source, "current-context is not set");
  const context = findNamedEntry(source, {
    file,
    list: "contexts",
    item: "context",
    name: contextName,
  });
  const cluster = findNamedEntry(source, {
    file,
    list: "clusters",
    item: "cluster",
    name: nonEmptyString(context["cluster"]) ?? "",
  });
  const user = findNamedEntry(source, {
    file,
    list: "users",
    item: "user",
    name: nonEmptyString(context["user"]) ?? "",
  });
  const server = nonEmptyString(cluster["server"]);
  if (!server) throw kubeconfigError(source, `cluster of context "${contextName}" has no server`);
  for (const unsupported of ["exec", "auth-provider"]) {
    if (user[unsupported] !== undefined) {
      throw kubeconfigError(
        source,
        `user of context "${contextName}" signs in by ${unsupported}: expected a client certificate or a token`,
      );
    }
  }
  const impersonated = impersonatedUserOf(source, user);
  return {
    path: source.path,
    server: server.replace(/\/+$/, ""),
    // The object service identifies clients only by their certificates.
    objectServer: impersonated ? undefined : objectServerOf(cluster),
    namespace: nonEmptyString(context["namespace"]) ?? "default",
    caData: dataOf(source, cluster, "certificate-authority"),
    skipTlsVerify: cluster["insecure-skip-tls-verify"] === true,
    tlsServerName: nonEmptyString(cluster["tls-server-name"]),
    certData: dataOf(source, user, "client-certificate"),
    keyData: dataOf(source, user, "client-key"),
    token: nonEmptyString(user["token"]),
    tokenFile: pathOf(source, user["tokenFile"]),
    impersonated,
  };
}

type Fields = Readonly<Record<string, unknown>>;

function parseFile(source: KubeconfigSource): Fields {
  let value: unknown;
  try {
    value = parseKubernetesYaml(source.readFile(source.path));
  } catch (error) {
    throw kubeconfigError(source, errorText(error));
  }
  if (!isRecord(value)) throw kubeconfigError(source, "it is not a YAML mapping");
  return value;
}

function findNamedEntry(
  source: KubeconfigSource,
  place: {
    readonly file: Fields;
    readonly list: string;
    readonly item: string;
    readonly name: string;
  },
): Fields {
  const entries = place.file[place.list];
  const found = (Array.isArray(entries) ? entries : []).find(
    (entry: unknown) => isRecord(entry) && entry["name"] === place.name,
  ) as Fields | undefined; // `isRecord` was true for this entry.
  const item = found?.[place.item];
  if (!isRecord(item)) throw kubeconfigError(source, `${place.list} has no "${place.name}"`);
  return item;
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

function objectServerOf(cluster: Fields): string | undefined {
  const entries = cluster["extensions"];
  const found: unknown = (Array.isArray(entries) ? entries : []).find(
    (entry: unknown) => isRecord(entry) && entry["name"] === OBJECTS_EXTENSION,
  );
  const extension = isRecord(found) ? found["extension"] : undefined;
  return isRecord(extension) ? nonEmptyString(extension["server"]) : undefined;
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

function kubeconfigError(source: KubeconfigSource, what: string): KubeconfigError {
  return new KubeconfigError(`Cannot use kubeconfig ${source.path}: ${what}`);
}

function nonEmptyString(value: unknown): string | undefined {
  return typeof value === "string" && value !== "" ? value : undefined;
}

function isStringArray(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((one) => typeof one === "string");
}
