/** One address on a machine for all API servers. */
export { ApiBalancer, SERVER_NAME } from "./api-balancer.js";
export { API_SERVERS, startServerDiscovery, readServers, serversOf } from "./follow-servers.js";
export { isServerReady } from "./server-health.js";
