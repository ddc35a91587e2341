/**
 * Parses kubeconfig files and merges them by the rules of client-go's `clientcmd`.
 * Unknown fields are ignored, and null or "" means "not set".
 */
import { delimiter } from "node:path";
import { parseKubernetesYaml } from "@sagong/api/codec";
import { errorText, isRecord } from "@sagong/base";
import { type Decoded, decodeFields } from "./decode-fields.ts";

/** An invalid kubeconfig. The message names the file, the field and the expected value. */
export class KubeconfigError extends Error {
  override readonly name: string = "KubeconfigError";
}

export function kubeconfigError(
  { path }: { readonly path: string },
  what: string,
): KubeconfigError {
  return new KubeconfigError(`Cannot use kubeconfig ${path}: ${what}`);
}

export interface MergedKubeconfig {
  /** The paths of all files, joined as in $KUBECONFIG. */
  readonly path: string;
  readonly currentContext: string | undefined;
  readonly contexts: ReadonlyMap<string, Entry<"context">>;
  readonly clusters: ReadonlyMap<string, Entry<"cluster">>;
  readonly users: ReadonlyMap<string, Entry<"user">>;
}

export type Entry<Kind extends EntryKind> = Decoded<(typeof ENTRIES)[Kind]> & {
  /** The file that defines the entry. */
  readonly path: string;
  /** Set in place of the fields if one has a wrong type. See `checkEntries`. */
  readonly problem?: string;
};

/**
 * The first `current-context` counts. Each context, cluster and user comes whole from the first
 * file that has its name. Throws `KubeconfigError`.
 */
export function mergeKubeconfigs(
  paths: readonly string[],
  readFile: (path: string) => string,
  { checksUnused = true }: { readonly checksUnused?: boolean } = {},
): MergedKubeconfig {
  const files = paths.map((path) => {
    try {
      return parseFile(path, readFile(path));
    } catch (error) {
      throw kubeconfigError({ path }, errorText(error));
    }
  });
  for (const { contexts, clusters, users } of checksUnused ? files : [])
    checkEntries(...contexts.values(), ...clusters.values(), ...users.values());
  const lastFirst = files.toReversed();
  return {
    path: paths.join(delimiter),
    currentContext: files.map((file) => file.currentContext).find(Boolean),
    contexts: new Map(lastFirst.flatMap((file) => [...file.contexts])),
    clusters: new Map(lastFirst.flatMap((file) => [...file.clusters])),
    users: new Map(lastFirst.flatMap((file) => [...file.users])),
  };
}

/** Throws `KubeconfigError` if a field of these entries has a wrong type. */
export function checkEntries(...entries: readonly (Entry<EntryKind> | undefined)[]): void {
  for (const entry of entries) if (entry?.problem) throw kubeconfigError(entry, entry.problem);
}

type EntryKind = keyof typeof ENTRIES;

const ITEM = { name: "text", context: "any", cluster: "any", user: "any" } as const;
const ENTRIES = {
  context: { cluster: "text", user: "text", namespace: "text" },
  cluster: {
    server: "text",
    "proxy-url": "text",
    "tls-server-name": "text",
    "insecure-skip-tls-verify": "boolean",
    "disable-compression": "boolean",
    "certificate-authority": "text",
    "certificate-authority-data": "base64",
    extensions: [{ name: "text", extension: "any" }],
  },
  user: {
    "client-certificate": "text",
    "client-certificate-data": "base64",
    "client-key": "text",
    "client-key-data": "base64",
    token: "text",
    tokenFile: "text",
    username: "text",
    password: "text",
    as: "text",
    "as-uid": "text",
    "as-groups": ["text"],
    "as-user-extra": { "*": ["text"] },
    "auth-provider": { name: "text", config: { "*": "text" } },
    exec: {
      apiVersion: "text",
      command: "text",
      args: ["text"],
      env: [{ name: "text", value: "text" }],
      installHint: "text",
      interactiveMode: "text",
      provideClusterInfo: "boolean",
    },
  },
} as const;

function parseFile(path: string, text: string): MergedKubeconfig {
  const file = parseKubernetesYaml(text) ?? {};
  if (!isRecord(file)) throw new Error("it is not a YAML mapping");
  for (const [field, expected] of Object.entries({ apiVersion: "v1", kind: "Config" })) {
    if (file[field] && file[field] !== expected)
      throw new Error(`${field} is ${JSON.stringify(file[field])}, expected ${expected}`);
  }
  const entriesOf = <Kind extends EntryKind>(kind: Kind): Map<string, Entry<Kind>> => {
    const list = `${kind}s`;
    const entries = new Map<string, Entry<Kind>>();
    const items = decodeFields(file[list], [ITEM], list);
    for (const [at, { name = "", ...item }] of items.entries()) {
      if (entries.has(name)) throw new Error(`${list} has "${name}" more than once`);
      let fields: object;
      try {
        fields = decodeFields(item[kind], ENTRIES[kind as EntryKind], `${list}[${at}].${kind}`);
      } catch (error) {
        fields = { problem: errorText(error) };
      }
      entries.set(name, { ...fields, path } as Entry<Kind>); // The shape has checked the types.
    }
    return entries;
  };
  return {
    path,
    currentContext: decodeFields(file["current-context"], "text", "current-context"),
    contexts: entriesOf("context"),
    clusters: entriesOf("cluster"),
    users: entriesOf("user"),
  };
}
