/**
 * Writes kubeconfigs with embedded certificates. Only Sagong edits the components' kubeconfigs.
 * Users may add their own namespace, contexts and users to the admin's kubeconfig.
 */
import { existsSync } from "node:fs";
import { renamePathSync, replaceFile } from "@sagong/base/real";
import { errorText } from "@sagong/base";
import { readTextFile } from "@sagong/base/text-file";
import { parseYamlFile } from "@sagong/base/yaml";
import { type Document, isMap, isSeq, stringify, type YAMLMap } from "yaml";
import { OBJECTS_EXTENSION, SSH_EXTENSION } from "../rest/kubeconfig.ts";
import type { KeyPair } from "./pki.ts";

export interface KubeconfigFile {
  readonly server: string;
  /** URL of the gRPC object service, for Sagong's components. */
  readonly objectServer?: string;
  /** Destinations of ssh, if the server's port is closed. */
  readonly sshServers?: readonly string[] | undefined;
  readonly ca: string;
  /** Name in the server's certificate, if the certificate lacks the host of `server`. */
  readonly tlsServerName?: string;
  readonly user: string;
  readonly pair: KeyPair;
  /** Namespace of the context. */
  readonly namespace?: string | undefined;
}

/** Name of the cluster and the context in a kubeconfig. */
export const KUBECONFIG_CONTEXT = "sagong";

/** Writes the whole file. */
export function writeKubeconfig(path: string, file: KubeconfigFile): void {
  const { clusters, users, contexts } = entriesOf(file);
  const text = stringify({
    apiVersion: "v1",
    kind: "Config",
    clusters: [clusters],
    users: [users],
    contexts: [contexts],
    "current-context": KUBECONFIG_CONTEXT,
  });
  replace(path, text);
}

/**
 * Updates Sagong's cluster, user and context, and leaves the rest of the file unchanged. A file
 * that is not a kubeconfig is moved aside and replaced, and `say` reports this.
 */
export function renewKubeconfig(
  path: string,
  file: KubeconfigFile,
  { say }: { readonly say: (sentence: string) => void },
): void {
  if (!existsSync(path)) return writeKubeconfig(path, file);
  let text: string;
  try {
    text = updateKubeconfigText(readTextFile(path), file);
  } catch (error) {
    const aside = `${path}.damaged`;
    renamePathSync(path, aside);
    writeKubeconfig(path, file);
    const [why] = errorText(error).split("\n");
    say(
      `${path} was not a valid kubeconfig (${why}): created a new one, and saved the old content to ${aside}`,
    );
    return;
  }
  replace(path, text);
}

/** Throws if `text` is not a kubeconfig. */
function updateKubeconfigText(text: string, file: KubeconfigFile): string {
  // Treats all scalars as text, so that values such as `0123` and `true` are written back unchanged.
  const document = parseYamlFile(text, { schema: "failsafe" });
  if (!isMap(document.contents)) throw new Error("expected a YAML mapping");
  const { clusters, users, contexts } = entriesOf(file);
  getOrAddEntry(document, "clusters", clusters.name).set(
    "cluster",
    document.createNode(clusters.cluster),
  );
  getOrAddEntry(document, "users", users.name).set("user", document.createNode(users.user));
  const context = getOrAddEntry(document, "contexts", contexts.name);
  const settings = context.get("context");
  if (isMap(settings)) {
    // Keeps the namespace that the user has set, unless the caller names one.
    for (const [field, value] of Object.entries(contexts.context))
      if (value !== undefined) settings.set(field, value);
  } else {
    context.set("context", document.createNode(contexts.context));
  }
  // The current context may be defined in another file of $KUBECONFIG.
  if (!document.get("current-context")) document.set("current-context", KUBECONFIG_CONTEXT);
  return document.toString({ lineWidth: 0 });
}

/** Returns the list entry with this name, and adds the entry if it is missing. */
function getOrAddEntry(document: Document, list: string, name: string): YAMLMap {
  const found = entriesIn(document, list).find((one) => one.get("name") === name);
  if (found) return found;
  const added = document.createNode({ name });
  const entries = document.get(list);
  if (isSeq(entries)) {
    entries.flow = false; // kubectl writes an empty list as `[]`.
    entries.add(added);
  } else {
    document.set(list, document.createNode([added]));
  }
  return added;
}

function entriesIn(document: Document, list: string): readonly YAMLMap[] {
  const entries = document.get(list);
  if (!isSeq(entries)) {
    // kubectl may also write an empty list as `null`.
    if (entries === undefined || entries === null || entries === "" || entries === "null")
      return [];
    throw new Error(`${list}: expected a list`);
  }
  return entries.items.map((one) => {
    if (isMap(one)) return one;
    throw new Error(`${list}: expected entries with a name`);
  });
}

function entriesOf(file: KubeconfigFile) {
  const { server, objectServer, sshServers, ca, tlsServerName, user, pair, namespace } = file;
  const base64 = (text: string): string => Buffer.from(text).toString("base64");
  const extensions = [
    ...(objectServer ? [{ name: OBJECTS_EXTENSION, extension: { server: objectServer } }] : []),
    ...(sshServers ? [{ name: SSH_EXTENSION, extension: { servers: sshServers } }] : []),
  ];
  return {
    clusters: {
      name: KUBECONFIG_CONTEXT,
      cluster: {
        server,
        "certificate-authority-data": base64(ca),
        ...(tlsServerName === undefined ? {} : { "tls-server-name": tlsServerName }),
        ...(extensions.length === 0 ? {} : { extensions }),
      },
    },
    users: {
      name: user,
      user: { "client-certificate-data": base64(pair.cert), "client-key-data": base64(pair.key) },
    },
    contexts: {
      name: KUBECONFIG_CONTEXT,
      context: {
        cluster: KUBECONFIG_CONTEXT,
        user,
        ...(namespace === undefined ? {} : { namespace }),
      },
    },
  };
}

/** Mode 0600, because the file contains a key. */
function replace(path: string, text: string): void {
  replaceFile(path, text, 0o600);
}
