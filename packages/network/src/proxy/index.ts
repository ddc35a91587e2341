/** The service proxy. */
export { findNftablesProblem, removeTables } from "./nftables/nftables-proxy.ts";
export { PROXY_MODES, type ProxyMode } from "./open-service-proxy.ts";
export { readSockets } from "./sockets/read-sockets.ts";
export { findAcceptingSockets, type ListeningSocket } from "./sockets/socket-table.ts";
export { PROXY_DEFAULTS, type ProxyOptions, startProxy } from "./start-proxy.ts";
