// @ts-check
/** The steps of `verify long-life`. */
import { Cluster, CONTROL_PLANE, waitUntil } from "./cluster.mjs";
import { signalComponent, trackExits } from "./machine-usage.mjs";
import { Renewals } from "./renewals.mjs";
import { proveHealth, startWorkloads, touchHolders } from "./workloads.mjs";

const STEP_DAYS = 20;
const STEPPED_DAYS = 400;

/** @param {string} site @param {{ days: number }} flags @param {import("./inside.mjs").Report} report */
export async function runLongLife(site, { days }, report) {
  const cluster = await Cluster.start(site, ["--backup-every=0"]);
  const { clock } = cluster;
  await cluster.join("d");
  await startWorkloads(cluster);
  const renewals = new Renewals(cluster);
  await renewals.check();
  const findExits = trackExits(cluster, cluster.names);
  while (clock.days < days) {
    await renewals.leap(Math.min(days - clock.days, clock.days < STEPPED_DAYS ? STEP_DAYS : days));
    if (clock.days < days) await touchHolders(cluster);
    await renewals.check();
    if (clock.days === STEPPED_DAYS) await proveHealth(cluster);
    report.save(renewals.figures);
    const { credentials } = renewals.figures;
    const renewed = credentials.filter((one) => one.renewals > 0);
    console.log(`day ${clock.days}: ${renewed.length} of ${credentials.length} were renewed`);
  }
  for (const component of findExits()) report.fail(`${component} has exited`);
  // An open connection to the store outlives its certificates. Only a new one shows what a client has loaded.
  for (const server of ["store", "apiserver"]) {
    for (const name of CONTROL_PLANE) {
      await signalComponent(cluster, name, server);
      await waitUntil(`${name} writes after a restart of its ${server}`, () =>
        cluster.client(name).configMaps.create({ metadata: { generateName: "late-" } }),
      );
    }
    await proveHealth(cluster);
    console.log(`clients have connected to each ${server} again`);
  }
  await renewals.leap(STEP_DAYS);
  await touchHolders(cluster);
  await cluster.join("e");
  await renewals.check();
}
