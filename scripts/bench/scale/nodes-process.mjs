// @ts-check
/**
 * The simulated nodes, as a client of any control plane. Arguments: a kubeconfig and the number of
 * nodes. Sends its metrics to the parent when the nodes are registered, and after each message.
 */
import { MetricsRegistry } from "@sagong/base";
import { realClock, streamLogger } from "@sagong/base/real";
import { connectWithKubeconfig } from "@sagong/client";
import { startSimulatedNodes } from "@sagong/controllers/simulated-nodes";

const [kubeconfig = "", count] = process.argv.slice(2);
const clock = realClock();
const logger = streamLogger({ level: "warn", clock, write: (text) => console.error(text) });
const metrics = new MetricsRegistry();
const sendMetrics = () => process.send?.(metrics.render());
process.once("disconnect", () => process.exit());
const { client } = connectWithKubeconfig(kubeconfig, { clock, metrics });
await startSimulatedNodes({ count: Number(count), client, clock, logger });
process.on("message", sendMetrics);
sendMetrics();
