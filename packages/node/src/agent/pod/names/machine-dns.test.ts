import { expect, it } from "vitest";
import { machineDns } from "./machine-dns.ts";

const STUB = "nameserver 127.0.0.53\noptions edns0 trust-ad\nsearch .\n";
const UPSTREAM = "nameserver 192.0.2.1\nsearch office.example\n";

it.each([
  ["the servers behind systemd-resolved", STUB, UPSTREAM, ["192.0.2.1"]],
  ["the stub if systemd-resolved knows no server", STUB, "search .\n", ["127.0.0.53"]],
  ["servers that the administrator has chosen", "nameserver 192.0.2.9", UPSTREAM, ["192.0.2.9"]],
  ["no servers without a file", "", UPSTREAM, []],
])("machineDns() returns %s", (_title, main, ofResolved, servers) => {
  const read = (path: string): string => (path === "/etc/resolv.conf" ? main : ofResolved);
  expect(machineDns(read).servers).toEqual(servers);
});
