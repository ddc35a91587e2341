/**
 * A program for `sagong chaos -- COMMAND` that does what disturbs the checkers most: it writes, uses
 * leases, deletes all keys and compacts. It ends with code 7 after a change of leader.
 */
import { spawn } from "node:child_process";
import { setTimeout as delay } from "node:timers/promises";
import { connectStore } from "@sagong/kv/public-client";

const store = connectStore();
const options = { timeoutMs: 1_000 };
const child = spawn(process.execPath, ["-e", "setInterval(() => {}, 1000)"], {
  detached: true,
  stdio: "inherit",
});
console.log(`child ${child.pid}, endpoints ${process.env["ETCDCTL_ENDPOINTS"]}`);
const terms = new Set<number>();
for (let round = 1; terms.size < 2 || round <= 20; round++) {
  try {
    terms.add((await store.admin.status(options)).term);
    const revision = await store.put("k00", new Uint8Array([0xff, round]), options);
    if (round % 10 === 1)
      await store.put("last", "mine", { lease: await store.lease(60, options), ...options });
    if (round % 15 === 0) await store.compact(revision, options);
    if (round % 20 === 0) await store.delete({ prefix: "" }, options);
  } catch (error) {
    console.error(`round ${round}: ${String(error)}`);
  }
  await delay(20);
}
process.stdout.write("no final newline", () => process.exit(7));
