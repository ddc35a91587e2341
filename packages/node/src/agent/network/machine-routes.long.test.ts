import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { canCreateNetworkNamespaces, withCompileCache } from "@sagong/base/testing";
import { expect, it, onTestFinished } from "vitest";

const MODULE = new URL("./machine-routes.ts", import.meta.url).href;
const SET_ROUTES = `
  import { MachineRoutes } from ${JSON.stringify(MODULE)};
  const routes = ["fd00:244:0:1::/64", "10.244.1.0/24"].map((cidr) => ({ cidr, node: "10.10.0.2", isTunnelled: true }));
  await new MachineRoutes("routes.json", "unused").set(routes, "10.10.0.1");`;

it.skipIf(!canCreateNetworkNamespaces()).each([
  ["both families on a usual link", "true", true],
  ["only IPv4 if the tunnel's MTU is below 1280", "ip link set eth0 mtu 1280", false],
  ["only IPv4 if IPv6 is off", "sysctl -q net.ipv6.conf.all.disable_ipv6=1", false],
])("MachineRoutes.set() routes %s", (_, quirk, hasIpv6) => {
  const cwd = mkdtempSync(`${tmpdir()}/sagong-routes-`);
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const script = `ip link add eth0 up type veth; ip address add 10.10.0.1/24 dev eth0; ${quirk}
    "$0" --input-type=module -e "$1"; ip route; ip -6 route`;
  const words = ["--net", "sh", "-ec", script, process.execPath, SET_ROUTES];
  const routes = execFileSync("unshare", words, {
    cwd,
    env: withCompileCache(process.env),
    encoding: "utf8",
  });
  expect([routes.includes("10.244.1.0/24"), routes.includes("fd00:244")]).toEqual([true, hasIpv6]);
});
