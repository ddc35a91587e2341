// @ts-check
/**
 * The machine of one node. It has its own root, host name, network, processes and control groups,
 * because Kubernetes' tests change all of these on their nodes.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, mkdirSync, openSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { pathToFileURL } from "node:url";
import { removeControlGroup, runOnHost } from "../../../test/deploy/support/test-server.ts";
import { Machine } from "../../../test/support/machines.ts";
import { root } from "../../lib/prepare.mjs";

const BOOT = `${root}test/deploy/support/boot.sh`;
/** Some tests name images that do not exist. Their pulls end on the node's own machine. */
const REGISTRIES = "registry-1.docker.io registry.k8s.io gcr.io";
/** Some builds of Node have their own shared libraries. Those of the system are there already. */
const NODE_LIBRARIES = [join(process.execPath, "../../lib")].filter(
  (path) => existsSync(path) && !path.startsWith("/usr/"),
);

/** The command that runs Sagong on such a machine. */
export const SAGONG = [process.execPath, `${root}packages/cli/bin/sagong.mjs`];
/** The same without apps, compose and addons. A bundle has no imports left to refuse, so the source runs. */
export const WITHOUT_APPS = [
  "env",
  `NODE_OPTIONS=--import=${pathToFileURL(`${root}test/support/without-apps.mjs`).href}`,
  process.execPath,
  `${root}packages/cli/src/program.ts`,
];

/**
 * @typedef {object} NodeSettings
 * @property {string} name
 * @property {string} address
 * @property {Machine} router
 * @property {string} routerAddress
 * @property {string} site temporary folder for the disks of all machines
 * @property {string} images folder with the images that the node has from the start
 * @property {string} log file for the output of the command
 * @property {import("../soak/fast-clock.mjs").FastClock} [clock] default: the real one
 * @property {readonly string[]} [sagong] default: `SAGONG`
 */

/**
 * @typedef {object} NodeMachine
 * @property {Machine} machine
 * @property {string} disk the machine's root, as the real machine sees it
 * @property {() => Promise<void>} stop
 */

/**
 * Boots a machine, which then runs Sagong with these words.
 * @param {NodeSettings} settings @param {readonly string[]} words
 * @returns {Promise<NodeMachine>}
 */
export async function startNodeMachine(settings, words) {
  const { name, address, router, routerAddress, site, clock, sagong = SAGONG } = settings;
  const folder = join(site, name);
  const group = `${basename(site)}-${name}`;
  if (!existsSync(folder)) await prepareDisk(folder, settings);
  const machine = await Machine.open(name, { hasOwnProcesses: true });
  const stop = async () => {
    await machine.close();
    await removeControlGroup(group);
  };
  await router.connectTo(machine, [`to-${name}`, "eth0"]);
  await router.runOrThrow(`ip link set to-${name} master br0`);
  await machine.runOrThrow(
    `ip address add ${address}/24 dev eth0 && ip route add default via ${routerAddress}`,
  );
  const [program = "", ...prefix] = machine.prefix;
  const shared = [root, process.execPath, ...NODE_LIBRARIES, clock?.folder ?? ""].join("\n");
  const log = openSync(settings.log, "w");
  const child = spawn(
    program,
    [...prefix, "sh", BOOT, ...(clock?.prefix ?? []), ...sagong, ...words],
    {
      stdio: ["ignore", log, log],
      env: { ...process.env, NAME: name, BASE: "/", FOLDER: folder, GROUP: group, SHARED: shared },
    },
  );
  closeSync(log);
  await once(child, "spawn");
  return { machine, disk: join(folder, "disk/root"), stop };
}

/** @param {string} folder @param {NodeSettings} settings */
async function prepareDisk(folder, { name, images, routerAddress }) {
  const files = join(folder, "files");
  mkdirSync(join(files, "etc"), { recursive: true });
  mkdirSync(join(files, "var/lib/sagong"), { recursive: true });
  writeFileSync(join(files, "etc/hosts"), `127.0.0.1 localhost ${name} ${REGISTRIES}\n`);
  // No name server listens there, so names outside the cluster fail at once.
  writeFileSync(join(files, "etc/resolv.conf"), `nameserver ${routerAddress}\n`);
  await runOnHost(`cp -a '${images}' '${files}/var/lib/sagong/images'`);
}
