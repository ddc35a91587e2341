/**
 * The config map `extension-apiserver-authentication` in kube-system. Aggregated API servers use it
 * to verify users' certificates, and our own certificate when we forward a user's name
 * (pkg/controlplane/controller/clusterauthenticationtrust). Each API server adds its own CA
 * certificates, because they may differ.
 */
import type { X509Certificate } from "node:crypto";
import { CONFIG_MAPS, ifFound } from "@sagong/api";
import type { ObjectClient } from "@sagong/client";
import { certificatesIn } from "@sagong/client/pki";
import type { RequestHeaderSettings } from "../authentication/authentication-options.ts";

export interface ExtensionAuthentication {
  /** PEM certificates. */
  readonly clientCa: string;
  readonly requestHeader: RequestHeaderSettings;
}

const KEY = { namespace: "kube-system", name: "extension-apiserver-authentication" };

/** Adds missing values to the config map. Rejects with `ApiError`. */
export async function publishAuthentication(
  client: ObjectClient,
  own: ExtensionAuthentication,
  nowMs: number,
): Promise<void> {
  const found = await ifFound(client.get(CONFIG_MAPS, KEY));
  const before = found?.data ?? {};
  const data = mergeOwnSettings(before, own, nowMs);
  if (!found) await client.create(CONFIG_MAPS, { metadata: KEY, data });
  else if (Object.entries(data).some(([name, value]) => before[name] !== value))
    await client.update(CONFIG_MAPS, { ...found, data: { ...before, ...data } });
}

type Data = Readonly<Record<string, string>>;

function mergeOwnSettings(
  before: Data,
  { clientCa, requestHeader }: ExtensionAuthentication,
  nowMs: number,
): Data {
  const names = (field: string, own: readonly string[]): Data => {
    const known = before[field] === undefined ? [] : (JSON.parse(before[field]) as string[]); // This module has written the JSON.
    return { [field]: JSON.stringify([...new Set([...known, ...own])]) };
  };
  const authorities = (field: string, own: string): Data => {
    const all = [...certificatesIn(before[field] ?? ""), ...certificatesIn(own)];
    const held = all.filter((one) => Date.parse(one.validTo) > nowMs);
    return { [field]: [...new Set(held.map(pemOf))].join("") };
  };
  return {
    ...authorities("client-ca-file", clientCa),
    ...authorities("requestheader-client-ca-file", requestHeader.clientCa),
    ...names("requestheader-allowed-names", requestHeader.allowedNames),
    ...names("requestheader-username-headers", requestHeader.usernameHeaders),
    ...names("requestheader-uid-headers", requestHeader.uidHeaders),
    ...names("requestheader-group-headers", requestHeader.groupHeaders),
    ...names("requestheader-extra-headers-prefix", requestHeader.extraHeaderPrefixes),
  };
}

function pemOf(certificate: X509Certificate): string {
  return `${certificate.toString().trimEnd()}\n`;
}
