// @ts-check
/**
 * Requests per second to a pod address of another machine: by a plain route, through VXLAN and through
 * WireGuard. The other machine is a network namespace that runs this file. Both use the agent's routes
 * and devices, and share this machine's processors.
 */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { fileURLToPath } from "node:url";
import { runTool } from "@sagong/network/nftables";
// Imported by path, because the package does not export them.
import { MachineRoutes } from "../../../packages/node/src/agent/network/machine-routes.ts";
import { WireguardDevice } from "../../../packages/node/src/agent/network/wireguard-device.ts";
import { waitUntil } from "./network-bench.mjs";
import { isUrlAnswering, runLoad } from "./speed.mjs";

const FILE = fileURLToPath(import.meta.url);
const POD_URL = "http://10.244.2.1/";
const MTU = 1500;
const device = new WireguardDevice(`bench-wg${process.pid}`);

/**
 * @param {{ folder: string, requests: number }} load
 * @returns {Promise<readonly import("./speed.mjs").SpeedRow[]>}
 */
export async function measureTunnels(load) {
  const { folder } = load;
  const other = spawn("unshare", ["--net", process.execPath, FILE, folder], {
    stdio: ["ignore", "inherit", "inherit", "ipc"],
  });
  process.once("exit", () => spawnSync("ip", ["link", "delete", device.name]));
  try {
    const ownKey = await device.set([], MTU);
    const [otherKey] = await once(other, "message");
    await runTool("ip", `link add eth0 type veth peer name eth0 netns ${other.pid}`.split(" "));
    const rows = [];
    for (const name of ["plain route", "VXLAN", "WireGuard"]) {
      other.send({ name, key: ownKey });
      await once(other, "message");
      await connect({ own: 1, other: 2, folder }, { name, key: otherKey });
      await waitUntil(`${name} answers`, () => isUrlAnswering(POD_URL));
      await runLoad(POD_URL, load); // Warms up.
      rows.push({ name, ...(await runLoad(POD_URL, load)) });
    }
    return rows;
  } finally {
    other.disconnect();
  }
}

/**
 * @param {{ own: number, other: number, folder: string }} machines
 * @param {{ name: string, key: string }} way
 */
async function connect({ own, other, folder }, { name, key }) {
  const addresses = `address replace 10.10.0.${own}/24 dev eth0\naddress replace 10.244.${own}.1 dev lo`;
  await runTool("ip", ["-batch", "-"], `${addresses}\nlink set lo up\nlink set eth0 up\n`);
  const route = {
    cidr: `10.244.${other}.0/24`,
    node: `10.10.0.${other}`,
    source: `10.244.${own}.1`,
    isTunnelled: name === "VXLAN",
    publicKey: name === "WireGuard" ? key : undefined,
  };
  await device.set([route], MTU);
  await new MachineRoutes(`${folder}/routes-${own}.json`, device.name).set(
    [route],
    `10.10.0.${own}`,
  );
}

if (process.argv[1] === FILE) {
  const machines = { own: 2, other: 1, folder: process.argv[2] ?? "" };
  createServer((_, response) => response.end("hello")).listen(80);
  process.on("SIGINT", () => {}); // The parent ends this process.
  process.on("disconnect", () => void device.remove().then(() => process.exit()));
  process.on("message", (/** @type {{ name: string, key: string }} */ way) => {
    void connect(machines, way).then(() => process.send?.("connected"));
  });
  process.send?.(await device.set([], MTU));
}
