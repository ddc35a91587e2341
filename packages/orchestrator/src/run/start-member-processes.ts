/**
 * The store of a temporary cluster with several members. They are processes that a test can fail.
 * Their peers and the control plane's keys need a certificate, as in a permanent cluster.
 */
import { makeStoreCertificates } from "@sagong/client/pki";
import { createChannel } from "@sagong/rpc";
import { STORE_SETTINGS, storeTlsArgs } from "../layout/component-commands.ts";
import { type ClusterLayout, storeAddresses } from "../layout/layout.ts";
import { ClusterError } from "../layout/options.ts";
import { storeAdminCertificates } from "../layout/store-administrator.ts";
import { type Flags, openStores, StoresError } from "../testing/stores/index.ts";
import type { MemberDependencies, StartedMembers } from "./start-members.ts";

export async function startMemberProcesses(
  layout: ClusterLayout,
  { clock, env, signal }: MemberDependencies,
): Promise<StartedMembers> {
  makeStoreCertificates(layout.storePkiDir, { clock, addresses: storeAddresses(layout) });
  const args = [...STORE_SETTINGS, ...storeTlsArgs(layout)];
  const flags = Object.fromEntries(args.map((arg) => arg.slice(2).split(/=(.*)/s, 2)));
  const settings = { members: layout.memberProcesses, flags };
  const stores = await openStores(settings, env, { signal, adaptFlags: withTls }).catch(
    (error: unknown) => {
      throw error instanceof StoresError
        ? new ClusterError(error.message, { cause: error })
        : error;
    },
  );
  const tls = storeAdminCertificates(layout.storePkiDir);
  return {
    clientUrls: stores.endpoints,
    faults: stores,
    channels: () => stores.endpoints.map((url) => createChannel({ endpoint: secure(url), tls })),
    close: () => stores.stop(),
  };
}

/** Peers use only TLS. Clients have it on the same port as plain connections. */
function withTls(flags: Flags): Flags {
  const peers = ["listen-peer-urls", "initial-advertise-peer-urls", "initial-cluster"];
  const client = String(flags["listen-client-urls"]);
  return {
    ...flags,
    ...Object.fromEntries(peers.map((name) => [name, secure(String(flags[name]))])),
    "listen-client-urls": `${client},${secure(client)}`,
  };
}

function secure(urls: string): string {
  return urls.replaceAll("http://", "https://");
}
