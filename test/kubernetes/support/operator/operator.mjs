// @ts-check
/**
 * An operator as its author would write it with `@kubernetes/client-node`. It stores the pages of
 * each Website in a config map that belongs to the site. A second config map lists all sites and
 * belongs to no site, so sites have a finalizer. All replicas answer webhooks, and only the holder
 * of the lease writes.
 *
 * Environment: `CLIENT_NODE` (the client's module), and the variables that every pod has.
 */
import { followSites } from "./follow-sites.mjs";
import { runLeaderElection } from "./leading.mjs";
import { serveWebhooks } from "./webhooks.mjs";

const root = process.env["SAGONG_ROOT"] ?? "";
const client = await import(process.env["CLIENT_NODE"] ?? "");
const config = new client.KubeConfig();
config.loadFromCluster(root);

await serveWebhooks(`${root}/etc/operator`, process.env["POD_IP"] ?? "");
const lease = runLeaderElection(client, config, process.env["POD_NAME"] ?? "");
process.once("SIGTERM", () => lease.release().finally(() => process.exit()));
await lease.won;
console.log("leads");
await followSites(client, config);
