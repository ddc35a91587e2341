import { expect, it } from "vitest";
import { formatUnit, upgradeUnit } from "./systemd-unit.ts";

const SCRIPT = "/opt/sagong.mjs";
const unitWith = (...flags: readonly string[]): string =>
  formatUnit({
    command: ["/opt/node", SCRIPT, "init", "$&", ...flags],
    workingDir: "/",
    dataDir: "/srv",
    env: {},
  });

it("upgradeUnit() turns an earlier unit into today's, and keeps the administrator's lines", () => {
  const earlier = unitWith()
    .replace("/usr/bin/env ", "")
    .replaceAll(/^.*SIGHUP\n/gm, "");
  const flags = { firewall: true, encrypt: true };
  const upgraded = upgradeUnit(`${earlier}# Mine\n`, SCRIPT, flags);
  expect(upgraded).toBe(`${unitWith("--firewall", "--encrypt")}# Mine\n`);
  expect(upgradeUnit(upgraded, SCRIPT, flags)).toBe(upgraded);
});

it("upgradeUnit() replaces only the given flags", () => {
  const unit = unitWith("--firewall-allow", "10.0.0.1", "--encrypt", "--firewall");
  expect(upgradeUnit(unit, SCRIPT, { encrypt: false, firewallAllow: ["10.0.0.2/32"] })).toBe(
    unitWith("--firewall", "--no-encrypt", "--firewall-allow=10.0.0.2/32"),
  );
});

it("upgradeUnit() removes the token of a machine that has joined", () => {
  const unit = unitWith("--token", "abc.def", "--token-file=/a");
  expect(upgradeUnit(unit, SCRIPT, {})).toBe(unitWith("--token-file=/a"));
});

it("upgradeUnit() refuses the unit of another installation", () => {
  expect(() => upgradeUnit(unitWith(), "/usr/bin/sagong", {})).toThrow("expected /usr/bin/sagong");
});
