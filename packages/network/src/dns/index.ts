/** DNS for services and pods. */
export type { DnsAddOns } from "./add-ons.ts";
export { hasAddress } from "./address-fields.ts";
export { BY_SENDER_ADDRESS } from "./is-stranger.ts";
export { DNS_DEFAULTS, startDns } from "./start-dns.ts";
export { systemServers } from "./upstream/forwarder.ts";
export type { Directory } from "./zone/directory.ts";
