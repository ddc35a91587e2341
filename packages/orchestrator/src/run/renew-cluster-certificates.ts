/**
 * Renews a cluster's certificates while it runs: in its folder, in its kubeconfigs, and in the
 * servers of this process.
 */
import type { Clock, Logger } from "@sagong/base";
import {
  type ClusterPki,
  type KeyPair,
  makeStoreCertificates,
  renewCertificates,
} from "@sagong/client/pki";
import { type ClusterLayout, HOST, storeAddresses } from "../layout/layout.ts";
import { writeKubeconfigs } from "../layout/write-kubeconfigs.ts";

/** A server in this process that can switch to a new certificate. */
export interface CertificateHolder {
  renewCertificate(tls: KeyPair & { readonly ca: string }): void;
}

export interface CertificateHolders {
  /** Node agents by node name. */
  readonly agents: ReadonlyMap<string, CertificateHolder>;
  /** Components that use the API server's certificate. */
  readonly components: readonly CertificateHolder[];
}

/** Used if the components run in separate processes, which watch the folder themselves. */
export const NO_HOLDERS: CertificateHolders = { agents: new Map(), components: [] };

export interface RenewalDependencies {
  readonly clock: Clock;
  readonly say: (sentence: string) => void;
  /** Publishes a renewed CA in the cluster. */
  readonly publishCa: (ca: string) => Promise<void>;
}

/** Starts the periodic renewal, and returns the function that ends it. */
export function renewClusterCertificates(
  layout: ClusterLayout,
  { agents, components }: CertificateHolders,
  { clock, say, publishCa }: RenewalDependencies,
): () => Promise<void> {
  let published: string | undefined;
  const renew = async (): Promise<void> => {
    makeStoreCertificates(layout.storePkiDir, { clock, addresses: storeAddresses(layout) });
    const pki = await writeKubeconfigs(layout, { clock, say });
    for (const [name, agent] of agents) {
      agent.renewCertificate({ ca: pki.ca, ...(await agentCertificate(pki, name, layout)) });
    }
    for (const component of components) {
      component.renewCertificate({ ca: pki.ca, ...pki.apiServer });
    }
    if (pki.ca !== published) await publishCa(pki.ca);
    published = pki.ca;
  };
  const warn: Logger["warn"] = (text, fields) => say(`${text}: ${String(fields?.["error"])}`);
  return renewCertificates(renew, { clock, logger: { warn } });
}

/**
 * Returns a local node's certificate, which is used both for serving and for requests to the API
 * server.
 */
export function agentCertificate(
  pki: ClusterPki,
  nodeName: string,
  { address }: Pick<ClusterLayout, "address">,
): Promise<KeyPair> {
  return pki.nodeCertificate(nodeName, [...new Set([HOST, address])]);
}
