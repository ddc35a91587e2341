/**
 * Finds cluster IPs in the loopback range that cannot work. Connections to them have a loopback
 * source address. By default the kernel does not send such packets to other machines. Only the
 * administrator should change this setting, so the problem is reported.
 */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { isLoopback } from "@sagong/api/meta";
import type { ServiceRule } from "../service-rule.ts";

const execute = promisify(execFile);
const SETTING = "net.ipv4.conf.all.route_localnet";

/**
 * Returns messages by rule key. `entrance` is a command prefix that enters another network
 * namespace.
 */
export async function findLoopbackProblems(
  rules: ReadonlyMap<string, ServiceRule>,
  entrance: readonly string[] = [],
): Promise<ReadonlyMap<string, string>> {
  const faults = new Map<string, string>();
  for (const [key, { clusterIp, endpoints }] of rules) {
    const far = endpoints.find(({ address }) => !isLoopback(address));
    if (!far || !isLoopback(clusterIp)) continue;
    faults.set(
      key,
      `Connections to ${clusterIp} cannot leave this machine for ${far.address}: expected ${SETTING}=1, or a service range outside 127.0.0.0/8`,
    );
  }
  if (faults.size === 0) return faults;
  const [program, ...args] = [...entrance, "cat", `/proc/sys/${SETTING.replaceAll(".", "/")}`];
  const { stdout } = await execute(program, args);
  return stdout.trim() === "1" ? new Map() : faults;
}
