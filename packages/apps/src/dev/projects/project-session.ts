/** Connects to the cluster of a project. */
import { setMaxListeners } from "node:events";
import { join } from "node:path";
import type { Io } from "@sagong/base/terminal";
import { KUBECONFIG_CONTEXT, writeKubeconfig } from "@sagong/client/pki";
import { type Kubeconfig, loadKubeconfig, RestConnection } from "@sagong/client/rest";
import { CommandError, openSession, type Session } from "@sagong/client/session";
import { FIRST_NAMESPACE, projectFile } from "../../project/project-records.ts";
import type { ProjectLocation } from "./project-process.ts";

/**
 * Maximum number of concurrent requests, including logs. Above this limit, Node warns about a leak.
 */
const MAX_REQUESTS = 2_000;

/**
 * Runs `work` with a session in the project's namespace. Ctrl-C does not end the session, so that
 * `work` can clean up.
 */
export async function withProjectSession<T>(
  { dataDir, namespace }: ProjectLocation,
  io: Io,
  work: (session: Session) => Promise<T>,
): Promise<T> {
  const found = clusterConfig(dataDir);
  const config = namespace === FIRST_NAMESPACE ? found : { ...found, namespace };
  const connection = new RestConnection(config);
  const all = new AbortController();
  setMaxListeners(MAX_REQUESTS, all.signal);
  try {
    return await work(await openSession(connection, config, { io, signal: all.signal }));
  } finally {
    all.abort();
    connection.close();
  }
}

/** Returns the path of a kubeconfig with the project's namespace. Writes the file if necessary. */
export function writeProjectKubeconfig({ dataDir, namespace }: ProjectLocation): string {
  const shared = join(dataDir, "kubeconfig");
  if (namespace === FIRST_NAMESPACE) return shared;
  const { server, caData: ca, certData: cert, keyData: key } = clusterConfig(dataDir);
  if (ca === undefined || cert === undefined || key === undefined)
    throw new CommandError(
      `${shared}: expected the context ${KUBECONFIG_CONTEXT} with a client certificate`,
    );
  const path = projectFile(dataDir, namespace, "kubeconfig");
  writeKubeconfig(path, { server, ca, user: "kubernetes-admin", pair: { cert, key }, namespace });
  return path;
}

/** Ignores the file's current context, which the user may have set to another cluster. */
function clusterConfig(dataDir: string): Kubeconfig {
  return loadKubeconfig({
    path: join(dataDir, "kubeconfig"),
    context: KUBECONFIG_CONTEXT,
    isUntrusted: true,
  });
}
