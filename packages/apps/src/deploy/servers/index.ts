/** The way to closed servers. Commands about objects load this without the rest of `deploy`. */
export { openApiTunnel } from "./open-api-tunnel.ts";
