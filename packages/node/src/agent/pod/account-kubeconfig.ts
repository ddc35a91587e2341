/**
 * Creates a kubeconfig for each container that runs as a host process. Clients look for service
 * account files below `/`, but a host process has no such files there. Without this kubeconfig,
 * clients would fall back to the home folder and find the credentials of the user who started the
 * node.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ACCOUNT_FOLDER } from "@sagong/api";
import type { Container } from "@sagong/api/gen/core-v1";
import { apiServerUrl } from "@sagong/client/rest";
import { stringify } from "yaml";
import { mountSource } from "./volumes/prepare-volumes.ts";
import type { VolumeContext } from "./volumes/volume-context.ts";

/**
 * Writes the file and returns its path. `variables` contain the address of the API server. Without
 * a mounted token, the file contains no cluster. Only paths are stored, so clients see renewed
 * tokens.
 */
export function writeAccountKubeconfig(
  container: Container,
  context: VolumeContext,
  variables: Readonly<Record<string, string>>,
): string {
  const folder = join(context.podDir, "kubeconfig");
  const path = join(folder, container.name);
  const config = buildKubeconfig(context, serviceAccountFolder(container, context), variables);
  mkdirSync(folder, { recursive: true, mode: 0o755 });
  writeFileSync(path, stringify({ apiVersion: "v1", kind: "Config", ...config }), { mode: 0o644 });
  return path;
}

/**
 * Returns undefined for a container without a token, for example with
 * `automountServiceAccountToken: false`.
 */
function serviceAccountFolder(
  { volumeMounts = [] }: Container,
  context: VolumeContext,
): string | undefined {
  const mount = volumeMounts.find(({ mountPath }) => mountPath === ACCOUNT_FOLDER);
  const volume = context.pod.spec?.volumes?.find(({ name }) => name === mount?.name);
  return volume && mountSource(context, volume, mount?.subPath).path;
}

function buildKubeconfig(
  { pod }: VolumeContext,
  folder: string | undefined,
  {
    KUBERNETES_SERVICE_HOST: host,
    KUBERNETES_SERVICE_PORT: port,
  }: Readonly<Record<string, string>>,
): object {
  if (folder === undefined || !host || !port) return { clusters: [], users: [], contexts: [] };
  const name = "pod";
  const cluster = {
    server: apiServerUrl(host, port),
    "certificate-authority": join(folder, "ca.crt"),
  };
  const tokenFile = join(folder, "token");
  // client-node uses a different name for this field, and reads the file only once.
  const user = { tokenFile, "token-file": tokenFile };
  const context = { cluster: name, user: name, namespace: pod.metadata.namespace };
  return {
    clusters: [{ name, cluster }],
    users: [{ name, user }],
    contexts: [{ name, context }],
    "current-context": name,
  };
}
