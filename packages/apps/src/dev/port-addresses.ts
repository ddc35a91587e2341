/** Writes the addresses of published ports for the user. Pure. */
import { hostAndPort } from "@sagong/base";
import type { PortRequest } from "./published-ports.ts";

/** Ports that do not speak HTTP: databases, queues and mail. */
const OTHER_PROTOCOLS = [25, 1025, 1433, 3306, 4222, 5432, 5672, 6379, 9042, 11_211, 27_017];
/** Minimum number of consecutive ports that are written as a range. */
const RANGE_MIN = 4;

/** A requested port, together with the local port that it received. */
export type GrantedPort = PortRequest & { readonly number: number };

export function portAddresses(ports: readonly GrantedPort[]): readonly string[] {
  const runs: GrantedPort[][] = [];
  for (const port of ports) {
    const run = runs.at(-1);
    const last = run?.at(-1);
    const isNext =
      last?.number === port.number - 1 && last.address === port.address && !last.udp === !port.udp;
    if (run && isNext) run.push(port);
    else runs.push([port]);
  }
  return runs.flatMap((run) => {
    const [first] = run;
    if (!first || run.length < RANGE_MIN) return run.map((port) => addressOf(port));
    return addressOf(first, `-${first.number + run.length - 1}`);
  });
}

function addressOf({ port, number, address = "localhost", udp }: GrantedPort, end = ""): string {
  const isHttp = !udp && end === "" && !OTHER_PROTOCOLS.includes(port);
  return `${isHttp ? "http://" : ""}${hostAndPort(address, number)}${end}${udp ? "/udp" : ""}`;
}
