import { writeFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { startCluster } from "sagong/testing";

const parent = process.ppid;
const cluster = await startCluster();
writeFileSync("started", "\n");
while (process.ppid === parent) await setTimeout(20);
// Timers fire in order, so a check for the parent, due every 500 ms, has run by then.
await setTimeout(600);
await cluster.store.put("cluster", "answers");
console.log(await cluster.store.get("cluster"));
await cluster.stop();
