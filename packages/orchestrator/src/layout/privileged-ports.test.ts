import { expect, it } from "vitest";
import { privilegedPortCommand } from "./privileged-ports.ts";

const commandFor = (first: string, rights: string) =>
  privilegedPortCommand((path) => (path.startsWith("/proc/sys/") ? first : `CapEff:\t${rights}\n`));

it.each([
  ["an ordinary user", "1024\n", "0000000000000000", true],
  ["a user who may bind low ports", "53\n", "0000000000000000", false],
  ["a program with the capability to bind them", "1024\n", "0000000000000400", false],
  ["root", "1024\n", "000001ffffffffff", false],
  ["another operating system", "", "", false],
])(
  "privilegedPortCommand() suggests a sysctl command only if it is needed: %s",
  (_, first, rights, isNeeded) => {
    const command = "sysctl -w net.ipv4.ip_unprivileged_port_start=53";
    expect(commandFor(first, rights)).toBe(isNeeded ? command : undefined);
  },
);
