/** Runs the proxy in the kernel, with its processes, in a test's network namespace. */
import { seededRandom, silentLogger } from "@sagong/base";
import { randomSeed, realClock } from "@sagong/base/real";
import { OnDemandTraffic } from "../../on-demand-traffic.ts";
import { openServiceProxy } from "../../open-service-proxy.ts";
import { PROXY_DEFAULTS } from "../../start-proxy.ts";
import { serveProxy } from "../../testing/remote-proxy.ts";

const clock = realClock();
const random = seededRandom(randomSeed());
const traffic = new OnDemandTraffic(clock);
await serveProxy(
  await openServiceProxy("nftables", PROXY_DEFAULTS, {
    clock,
    random,
    traffic,
    logger: silentLogger,
  }),
);
