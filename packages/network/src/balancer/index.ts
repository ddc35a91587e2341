/** One address on a machine for all API servers. */
export { ApiBalancer, SERVER_NAME } from "./api-balancer.ts";
export { API_SERVERS, startServerDiscovery, readServers, serversOf } from "./follow-servers.ts";
export { isServerReady } from "./server-health.ts";
