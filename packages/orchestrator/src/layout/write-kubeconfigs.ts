/**
 * Writes the cluster's certificates, the token signing key and one kubeconfig per component. Runs
 * before any component starts, so that no component waits for another component's files.
 */
import type { Clock } from "@sagong/base";
import { type ConnectedClient, connectWithKubeconfig } from "@sagong/client";
import {
  type ClusterPki,
  KUBECONFIG_CONTEXT,
  openPki,
  openServiceAccountKey,
  renewKubeconfig,
  writeKubeconfig,
} from "@sagong/client/pki";
import { componentKubeconfig, localKubeconfig } from "./component-commands.ts";
import { type ClusterLayout, HOST } from "./layout.ts";
import { localApiServerUrl } from "./machine-layout.ts";

const CONTROL_PLANE = ["controller-manager", "scheduler", "dns", "ingress", "proxy"] as const;
/**
 * Components that use leader election. In a multi-machine cluster, each uses only its own machine's
 * API server. If that server fails, another machine's instance takes over.
 */
const WITH_LEADER_ELECTION: ReadonlySet<string> = new Set(["controller-manager", "scheduler"]);

export async function writeKubeconfigs(
  layout: ClusterLayout,
  { clock, say }: { readonly clock: Clock; readonly say: (sentence: string) => void },
): Promise<ClusterPki> {
  const pki = await openPki(layout.pkiDir, { clock, say });
  openServiceAccountKey(layout.pkiDir);
  const { apiUrl: server, objectUrl: objectServer } = layout;
  const writeComponent = (name: string, user: string, pair: ClusterPki["apiServer"]): void =>
    writeKubeconfig(componentKubeconfig(layout, name), {
      server,
      ...(layout.machine === undefined || WITH_LEADER_ELECTION.has(name) ? { objectServer } : {}),
      ca: pki.ca,
      user,
      pair,
    });
  const admin = await pki.clientCertificate("admin", {
    commonName: "kubernetes-admin",
    organization: "system:masters",
  });
  const access = { server, ca: pki.ca, user: "kubernetes-admin", pair: admin };
  renewKubeconfig(layout.kubeconfig, access, { say });
  if (layout.machine !== undefined) {
    writeKubeconfig(localKubeconfig(layout), { ...access, server: localApiServerUrl(layout) });
  }
  if (layout.simulatedNodes !== undefined) {
    // The object service combines the writes of many nodes into few calls.
    writeKubeconfig(componentKubeconfig(layout, "simulated-nodes"), { ...access, objectServer });
  }
  for (const name of CONTROL_PLANE) {
    const user = `system:kube-${name}`;
    const pair = await pki.clientCertificate(name, { commonName: user, organization: "" });
    writeComponent(name, user, pair);
  }
  for (const { name } of layout.nodes) {
    const pair = await pki.nodeCertificate(name, [...new Set([HOST, layout.address])]);
    writeComponent(name, `system:node:${name}`, pair);
  }
  return pki;
}

/**
 * Connects with the administrator's context explicitly, because the user may have changed the
 * current context.
 */
export function connectAsAdmin(
  kubeconfig: string,
  clock: Clock,
): ConnectedClient & AsyncDisposable {
  const connected = connectWithKubeconfig(kubeconfig, { clock, context: KUBECONFIG_CONTEXT });
  return { ...connected, [Symbol.asyncDispose]: () => connected.client.close() };
}
