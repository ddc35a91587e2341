// @ts-check
/** `npm run pictures`: makes the pictures of the README and the tour from a real cluster. */
import { mkdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { readCommandLine } from "./lib/command-line.mjs";
import { prepare, root } from "./lib/prepare.mjs";

const HELP = `npm run pictures -- [flags]

  Needs Linux, root, the programs of "npm run tools", and the fonts Inter and JetBrains Mono
  (Debian: fonts-inter, fonts-jetbrains-mono).

  --out DIR      folder for the pictures (default: docs/pictures)
  --minutes N    how long the apps run before the incidents (default: 1)
  --no-build     use the existing build`;

const { flags } = readCommandLine(HELP, {
  out: { type: "string", default: `${root}docs/pictures` },
  minutes: { type: "number", default: 1 },
  "no-build": { type: "boolean" },
});
if (!flags["no-build"]) prepare();
// Imported after the installation, which links the packages.
const { Camera } = await import("./pictures/camera.mjs");
const { DemoCluster } = await import("./pictures/demo-cluster.mjs");

mkdirSync(flags.out, { recursive: true });
const cluster = await DemoCluster.open();
for (const signal of ["SIGINT", "SIGTERM"]) {
  process.once(signal, () => void cluster.stop().then(() => process.exit(1)));
}
try {
  console.log("Starting a cluster with three apps …");
  await cluster.start();
  await sleep(flags.minutes * 60_000);
  await cluster.plantIncidents();
  const camera = await Camera.open(cluster, flags.out);
  try {
    await camera.photographConsole("overview", { route: "", text: "cannot reach the database" });
    await camera.photographConsole("deployment", {
      route: "deployments.apps/shop/api",
      text: "cannot reach the database",
    });
    await camera.photographTerminal("chaos", ["sagong chaos --duration 12s"]);
    await camera.photographTerminal("terminal", [
      "sagong why https://shop.example.com/api",
      "sagong undo configmap/settings -n shop",
    ]);
  } finally {
    await camera.close();
  }
} finally {
  await cluster.stop();
}
