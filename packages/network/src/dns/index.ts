/** DNS for services and pods. */
export { DNS_DEFAULTS, startDns } from "./start-dns.js";
export { systemServers } from "./upstream/forwarder.js";
