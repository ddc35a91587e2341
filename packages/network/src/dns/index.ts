/** DNS for services and pods. */
export { parseSocketAddress, type SocketAddress } from "./socket-address.js";
export { DNS_DEFAULTS, startDns } from "./start-dns.js";
export { systemServers } from "./upstream/forwarder.js";
