/** The web console of a cluster in this process. Loaded when a program asks for it. */
import type { Clock } from "@sagong/base";
import { ApiCalls, discover } from "@sagong/client/objects";
import { KUBECONFIG_CONTEXT } from "@sagong/client/pki";
import { loadKubeconfig, RestConnection } from "@sagong/client/rest";
import { startConsole, type StoreChoice } from "@sagong/console";
import type { ClusterLayout } from "./layout/layout.ts";
import { storeAdminCertificates } from "./layout/store-administrator.ts";

export interface OpenConsole {
  /** Returns a new URL. The URL can sign in one browser, and expires after ten minutes. */
  newAddress(): string;
  close(): Promise<void>;
}

interface Dependencies {
  readonly clock: Clock;
  readonly warn: (message: string) => void;
}

/** `clientUrls` are the store's client URLs. Resolves when the console answers. */
export async function openConsole(
  layout: ClusterLayout,
  clientUrls: readonly string[],
  { clock, warn }: Dependencies,
): Promise<OpenConsole> {
  const config = loadKubeconfig({
    path: layout.kubeconfig,
    context: KUBECONFIG_CONTEXT,
  });
  const connection = new RestConnection(config);
  const closing = new AbortController();
  const calls = new ApiCalls(connection, { onWarning: warn, signal: closing.signal });
  try {
    const resources = await discover(calls);
    const session = { calls, resources, clock, namespace: "default", isNamespaceGiven: false };
    const store = storeOf(layout, clientUrls);
    const console = await startConsole({ clock, session, server: config.server, store, port: 0 });
    return {
      newAddress: () => console.newAddress(),
      close: async () => {
        closing.abort(new Error("the cluster stops"));
        await console.close();
        connection.close();
      },
    };
  } catch (error) {
    connection.close();
    throw error;
  }
}

/**
 * A temporary cluster's store has no certificates, so the console shows only the test's own keys.
 */
function storeOf(
  { isKept, members, storePkiDir }: ClusterLayout,
  clientUrls: readonly string[],
): StoreChoice {
  if (!isKept) return { endpoints: clientUrls };
  return {
    endpoints: members.map(({ secureClientUrl }) => secureClientUrl),
    tls: storeAdminCertificates(storePkiDir),
  };
}
