import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** Settings that apply to the interfaces of pods. Pods must not advertise routes. */
const OF_PODS = /^(all$|default$|sg-|sagong|veth)/;

/**
 * Lets interfaces that follow router advertisements go on doing so. The first pod with an IPv6
 * address turns forwarding on. The kernel then drops advertised routes, unless `accept_ra` is 2.
 */
export function keepRouterAdvertisements(): void {
  const folder = "/proc/sys/net/ipv6/conf";
  if (!existsSync(folder)) return;
  for (const name of readdirSync(folder).filter((one) => !OF_PODS.test(one))) {
    const read = (setting: string): number =>
      Number(readFileSync(join(folder, name, setting), "utf8"));
    if (read("accept_ra") === 1 && read("forwarding") === 0)
      writeFileSync(join(folder, name, "accept_ra"), "2");
  }
}
