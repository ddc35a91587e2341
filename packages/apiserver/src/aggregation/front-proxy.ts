/**
 * The client certificate that this server presents to aggregated API servers, and the settings that
 * they use to verify it.
 */
import { join } from "node:path";
import type { Clock } from "@sagong/base";
import { FRONT_PROXY_NAME, type KeyPair, openFrontProxy } from "@sagong/client/pki";
import type {
  AuthenticationOptions,
  RequestHeaderSettings,
} from "../authentication/authentication-options.ts";

export interface FrontProxyIdentity {
  readonly client: KeyPair;
  /** Published in the config map `extension-apiserver-authentication`. */
  readonly requestHeader: RequestHeaderSettings;
}

const CUSTOMARY = {
  usernameHeaders: ["X-Remote-User"],
  uidHeaders: ["X-Remote-Uid"],
  groupHeaders: ["X-Remote-Group"],
  extraHeaderPrefixes: ["X-Remote-Extra-"],
} as const;

/**
 * Returns the configured client certificate, if any. Otherwise creates one, which later calls
 * renew.
 */
export function frontProxyOf(
  { requestHeader, proxyClient }: AuthenticationOptions,
  { pkiDir, clock }: { readonly pkiDir: string; readonly clock: Clock },
): FrontProxyIdentity {
  const names = requestHeader ?? CUSTOMARY;
  if (proxyClient) {
    const { clientCa = "", allowedNames = [] } = requestHeader ?? {};
    return { client: proxyClient, requestHeader: { ...names, clientCa, allowedNames } };
  }
  const { ca, client } = openFrontProxy(join(pkiDir, "front-proxy"), { clock });
  const clientCa = `${ca}\n${requestHeader?.clientCa ?? ""}`;
  // An empty list accepts all certificates of this CA.
  const isOpen = requestHeader?.allowedNames.length === 0;
  const allowedNames = isOpen ? [] : [FRONT_PROXY_NAME, ...(requestHeader?.allowedNames ?? [])];
  return { client, requestHeader: { ...names, clientCa, allowedNames } };
}
