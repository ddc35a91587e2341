/** The service proxy. */
export { findNftablesProblem, removeTables } from "./nftables/nftables-proxy.js";
export { PROXY_MODES, type ProxyMode } from "./open-service-proxy.js";
export { readSockets } from "./sockets/read-sockets.js";
export { findAcceptingSockets, type ListeningSocket } from "./sockets/socket-table.js";
export { PROXY_DEFAULTS, type ProxyOptions, startProxy } from "./start-proxy.js";
