/** DNS for services and pods. */
export { DNS_DEFAULTS, startDns } from "./start-dns.ts";
export { systemServers } from "./upstream/forwarder.ts";
