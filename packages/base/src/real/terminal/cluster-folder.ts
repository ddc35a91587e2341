import { basename, join, relative, resolve } from "node:path";
import { quoteIfNeeded } from "@sagong/base";
import { IS_WINDOWS } from "../platform/platform.ts";
import type { Io } from "./io.ts";
import { rewriteCommandHints } from "./typed-commands.ts";

/** Default data folder. It holds a whole cluster, or one machine's part of a cluster. */
export const CLUSTER_FOLDER = "./.sagong";

/** Folder of a project with the access to its servers. It is never part of an image or of manifests. */
export const SERVERS_FOLDER = ".sagong-deploy";

/** Names of the folders with private keys. No image and no mounted copy contains them. */
export const CREDENTIAL_FOLDERS: readonly string[] = [basename(CLUSTER_FOLDER), SERVERS_FOLDER];

/**
 * The shell command that loads the folder's environment file, relative to the current folder.
 * PowerShell cannot read that file, so it gets only the kubeconfig.
 */
export function sourceCommand(dataDir: string): string {
  if (IS_WINDOWS)
    return `$env:KUBECONFIG = '${resolve(dataDir, "kubeconfig").replaceAll("'", "''")}'`;
  const path = relative("", join(dataDir, "env"));
  const found = path.includes("/") ? path : `./${path}`; // Without a slash, a shell would search in PATH.
  return `. ${quoteIfNeeded(found)}`;
}

/** The command that stops the folder's cluster, as the user can type it. */
export function stopCommandText(dataDir: string, env: Io["env"]): string {
  const isDefault = dataDir === resolve(CLUSTER_FOLDER);
  const folder = isDefault ? "" : ` --data-dir ${quoteIfNeeded(relative("", dataDir) || ".")}`;
  return rewriteCommandHints(`sagong stop${folder}`, env);
}
