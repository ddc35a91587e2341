/** Runs the userspace proxy in a test's network namespace. The test sends the rules. */
import { seededRandom, silentLogger } from "@sagong/base";
import { randomSeed, realClock } from "@sagong/base/real";
import { needsLocalhostListener } from "../../nftables/localhost-ports.ts";
import { serveProxy } from "../../testing/remote-proxy.ts";
import { UserspaceProxy, type UserspaceProxyOptions } from "../userspace-proxy.ts";

const tableName = "sagong-test";
const options: UserspaceProxyOptions =
  process.argv[2] === "localhost"
    ? { nodePortAddresses: "all", ownRanges: [], tableName, isOwn: needsLocalhostListener }
    : {
        nodePortAddresses: "all",
        ownRanges: ["10.96.0.0/16", "198.51.100.0/24", "fd00:96::/112", "fd00:51::/64"],
        tableName,
      };
const clock = realClock();
const random = seededRandom(randomSeed());
await serveProxy(new UserspaceProxy(options, { clock, random, logger: silentLogger }));
