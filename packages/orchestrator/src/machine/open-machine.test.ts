import { mkdtempSync, rmSync } from "node:fs";
import { networkInterfaces, tmpdir } from "node:os";
import { realClock } from "@sagong/base/real";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { readMachineRecord, recordMachine } from "../layout/cluster-record.ts";
import type { ClusterLayout } from "../layout/layout.ts";
import { joinServerOf } from "../layout/machine-layout.ts";
import type { MachineSettings } from "../layout/machine-record.ts";
import { type FirstMachineOptions, type OpenedMachine, openMachine } from "./open-machine.ts";

/** An address at which other machines reach this one. Undefined on a machine without a network. */
const address = Object.values(networkInterfaces())
  .flatMap((all = []) => all)
  .find((one) => !one.internal && one.family === "IPv4")?.address;

let dataDir: string;
beforeEach(() => {
  dataDir = mkdtempSync(`${tmpdir()}/sagong-machine-`);
});
afterEach(() => rmSync(dataDir, { recursive: true, force: true }));

async function open(settings: Partial<FirstMachineOptions>): Promise<OpenedMachine> {
  const machine = { dataDir, name: "a", address, hostname: "a", ...settings };
  const { signal } = new AbortController();
  const opened = await openMachine(machine, { clock: realClock(), signal, say: () => {} });
  opened.release();
  return opened;
}
async function layoutWith(settings: MachineSettings): Promise<ClusterLayout> {
  return (await open(settings)).layout;
}
/** Flags with which the machine's API server is started. */
async function argsWith(apiServerArgs?: readonly string[]): Promise<readonly string[]> {
  return (await layoutWith({ apiServerArgs })).apiServerArgs;
}

describe.skipIf(address === undefined)("openMachine()", () => {
  it("keeps the API server's flags until new flags are given", async () => {
    const args = ["--enable-admission-plugins=AlwaysPullImages"];
    expect(await argsWith()).toEqual([]);
    expect(await argsWith(args)).toEqual(args);
    expect(await argsWith()).toEqual(args);
    expect(await argsWith([])).toEqual([]);
    expect(await argsWith()).toEqual([]);
  });

  it("changes the address only on request, and announces the new address until the store accepts it", async () => {
    await layoutWith({});
    const machine = readMachineRecord(dataDir);
    if (!machine) throw new Error("the machine is recorded");
    const [old, oldUrl] = ["192.0.2.1", "a=https://192.0.2.1:2380"];
    recordMachine(dataDir, { machine: { ...machine, address: old, initialCluster: oldUrl } });
    await expect(open({ address: undefined })).rejects.toThrow(
      /^Cannot start machine a at 192\.0\.2\.1, .*type `sagong init --advertise-address IP`$/,
    );
    await expect(open({ name: "b" })).rejects.toThrow(/belongs to machine a, whose name cannot/);
    for (const wanted of [address, undefined]) {
      const { layout, memberChange } = await open({ address: wanted });
      expect(layout.address).toBe(address);
      expect(layout.initialCluster).toBe(`a=https://${address}:2380`);
      expect(memberChange?.what).toBe(`announcing the new address ${address}`);
    }
  });

  it("directs other machines to the load balancer, and keeps the balancer's name in the certificate", async () => {
    expect(joinServerOf(await layoutWith({}))).toBe(`https://${address}:6443`);
    const layout = await layoutWith({ controlPlaneEndpoint: "[fd00::9]:443" });
    expect(joinServerOf(layout)).toBe("https://[fd00::9]:443");
    expect(layout.certSans).toEqual(["fd00::9"]);
    const { certSans } = await layoutWith({ certSans: ["api.example.org"] });
    expect(certSans).toEqual(["fd00::9", "api.example.org"]);
  });
});
