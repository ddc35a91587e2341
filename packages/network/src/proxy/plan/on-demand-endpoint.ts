/**
 * Returns an on-demand service's endpoint for proxies that normally connect directly to pods, such
 * as the ingress. The endpoint is the service's own address. At that address, the service proxy
 * holds the connection until a pod is ready, and reports the use. Pure.
 */
import { ON_DEMAND } from "@sagong/api/extensions";
import type { Service } from "@sagong/api/gen/core-v1";

/** Returns undefined if the service is not on-demand. Connections then go directly to its pods. */
export function onDemandEndpoint(
  { metadata, spec }: Service,
  port: number,
): { readonly address: string; readonly port: number } | undefined {
  const address = spec?.clusterIP ?? "None";
  if (metadata.annotations?.[ON_DEMAND] === undefined || address === "None") return undefined;
  return { address, port };
}
