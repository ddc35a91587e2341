/** All add-ons, for a cluster that runs in one process. */
import type { DnsAddOns } from "@sagong/network/dns";

export { API_SERVER_ADD_ONS as apiServer } from "./apiserver.ts";
export { controllerAddOns as controllers } from "./controllers.ts";
export { INGRESS_ADD_ONS as ingress } from "./ingress.ts";
export { NODE_ADD_ONS as node } from "./node.ts";

/** Temporary clusters without services do not need this code. */
export async function loadDns(): Promise<DnsAddOns> {
  return (await import("./dns.ts")).DNS_ADD_ONS;
}
