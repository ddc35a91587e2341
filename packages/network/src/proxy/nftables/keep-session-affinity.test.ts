import { expect, it } from "vitest";
import { affinityRestoreCommands } from "./keep-session-affinity.ts";

it("affinityRestoreCommands() copies client entries only from its own table, and skips removed sets", () => {
  const set = (name: string, elements: string): string =>
    `\tset ${name} {\n\t\ttype ipv4_addr\n\t\tsize 1000000\n\t\tflags dynamic,timeout\n\t\ttimeout 3h\n${elements}\t}\n`;
  const elements =
    "\t\telements = { 10.0.0.1 expires 2h59m59s876ms,\n\t\t\t     10.0.0.2 expires 1s }\n";
  const table = [set("clients_a", elements), set("clients_b", elements), set("clients_c", "")];
  const listing = `table ip other {\n${table.join("")}}\ntable ip own {\n${table.join("")}}\n`;
  expect(affinityRestoreCommands(listing, "ip own", new Set(["clients_a", "clients_c"]))).toBe(
    "add element ip own clients_a { 10.0.0.1 expires 2h59m59s876ms, 10.0.0.2 expires 1s }\n",
  );
});
