/**
 * Opens the server's certificates, and renews them while the server runs. A renewal updates the
 * existing objects in place, because clients read these objects for each connection.
 */
import { existsSync, readFileSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";
import type { NodeClient } from "@sagong/client/agent";
import { type ClusterPki, type KeyPair, openPki, renewCertificates } from "@sagong/client/pki";
import { frontProxyOf } from "../../aggregation/front-proxy.ts";
import type { RequestHeaderSettings } from "../../authentication/authentication-options.ts";
import type { StartApiServerOptions } from "../api-server-options.ts";
import type { PartDependencies } from "./closers.ts";
import type { ServerNetwork } from "./server-network.ts";

export interface ServerCertificates {
  /** The cluster's current certificates. */
  readonly pki: ClusterPki;
  /**
   * Returns the server's certificate for a new connection. Returns the same object until something
   * changes.
   */
  readonly current: () => ServingCertificate;
  /** Client certificate for the servers of node agents. */
  readonly nodeClient: NodeClient;
  /** Client certificate for aggregated servers. */
  readonly proxyClient: KeyPair;
  /** Settings with which aggregated servers verify `proxyClient`. */
  readonly requestHeader: RequestHeaderSettings;
}

export interface ServingCertificate extends KeyPair {
  /** CAs whose client certificates are accepted, in PEM. */
  readonly ca: string;
}

/**
 * Returns a function like `current` that also trusts the CAs in `trustedCa`. After a renewal, both
 * the new CA and `trustedCa` are trusted. `givenPair` replaces the certificate and its key.
 */
export function addTrustedCa(
  trustedCa: string,
  { current }: Pick<ServerCertificates, "current">,
  givenPair?: () => KeyPair,
): () => ServingCertificate {
  let [shown, pair] = [current(), givenPair?.()];
  const together = (): ServingCertificate => ({
    ...shown,
    ...pair,
    ca: `${shown.ca}\n${trustedCa}`,
  });
  let trusted = together();
  return () => {
    const latest = givenPair?.();
    if (current() !== shown || latest !== pair) {
      [shown, pair] = [current(), latest];
      trusted = together();
    }
    return trusted;
  };
}

export async function openCertificates(
  options: StartApiServerOptions,
  { certified }: ServerNetwork,
  { clock, logger, opened }: PartDependencies,
): Promise<ServerCertificates> {
  const { pkiDir, certSans = [], authentication = {} } = options;
  const addresses = [...certified, ...certSans.filter((name) => isIP(name) !== 0)];
  const names = certSans.filter((name) => isIP(name) === 0);
  const open = async (): Promise<Omit<ServerCertificates, "current">> => {
    const pki = await openPki(pkiDir, { clock, addresses, names });
    const client = await pki.clientCertificate("apiserver-kubelet-client", {
      commonName: "kube-apiserver-kubelet-client",
      organization: "system:masters",
    });
    const frontProxy = frontProxyOf(authentication, { pkiDir, clock });
    return {
      pki,
      nodeClient: { ...client, ca: pki.ca, kubelets: { ca: readKubeletCa(options) } },
      proxyClient: { ...frontProxy.client },
      requestHeader: frontProxy.requestHeader,
    };
  };
  const first = await open();
  let own: ServingCertificate = { ...first.pki.apiServer, ca: first.pki.ca };
  const renew = async (): Promise<void> => {
    const renewed = await open();
    const { apiServer, ca } = renewed.pki;
    if (apiServer.cert !== own.cert || ca !== own.ca) own = { ...apiServer, ca };
    Object.assign(first.pki, renewed.pki);
    Object.assign(first.requestHeader, renewed.requestHeader);
    Object.assign(first.nodeClient, renewed.nodeClient);
    Object.assign(first.proxyClient, renewed.proxyClient);
  };
  opened.add(renewCertificates(renew, { clock, logger }));
  return { ...first, current: () => own };
}

/** Throws the system's error if a file is configured but does not exist. */
function readKubeletCa({
  pkiDir,
  kubeletCertificateAuthority: named,
}: StartApiServerOptions): string | undefined {
  const file = named ?? join(pkiDir, "kubelet-ca.crt");
  return named === undefined && !existsSync(file) ? undefined : readFileSync(file, "utf8");
}
