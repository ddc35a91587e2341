// @ts-check
/**
 * An ingress whose event loop is busy on request. Arguments: kubeconfig file, `sagong` program.
 * Prints its HTTP port. SIGUSR2 toggles between busy and idle. The ingress adds and removes worker
 * processes in seconds instead of minutes.
 */
import { seededRandom } from "@sagong/base";
import { realClock, streamLogger } from "@sagong/base/real";
import { connectWithKubeconfig } from "@sagong/client";
import { startIngress } from "@sagong/network/ingress";

const [kubeconfig = "", sagong = ""] = process.argv.slice(2);
const QUICKER = 20;
const clock = realClock();
/** @type {typeof clock} */
const quickClock = {
  monotonicMs: () => clock.monotonicMs(),
  wallMs: () => clock.wallMs(),
  schedule: (delayMs, callback) => clock.schedule(delayMs / QUICKER, callback),
};
const logger = streamLogger({ level: "info", clock });
const { client } = connectWithKubeconfig(kubeconfig, { clock });
const ingress = await startIngress(
  {
    httpPort: 0,
    httpsPort: 0,
    workers: {
      processesMax: 2,
      clock: quickClock,
      commandOf: (worker) => [
        process.execPath,
        sagong,
        "ingress",
        `--kubeconfig=${kubeconfig}`,
        `--worker=${worker}`,
      ],
      env: { ...process.env, SAGONG_SUPERVISED: "1" },
      print: (text) => process.stderr.write(text),
    },
  },
  { client, clock, logger, random: seededRandom(1) },
);
await ingress.synced;
let isBusy = false;
process.on("SIGUSR2", () => {
  isBusy = !isBusy;
  keepEventLoopBusy();
});
process.once("SIGTERM", async () => {
  isBusy = false;
  await ingress.close();
  await client.close();
});
console.log(ingress.ports.http);

/** Keeps the event loop busy for nine tenths of the time. */
function keepEventLoopBusy() {
  if (!isBusy) return;
  const endMs = performance.now() + 9;
  while (performance.now() < endMs);
  setTimeout(keepEventLoopBusy, 1);
}
