import { describe, expect, it } from "vitest";
import {
  formatProblems,
  type RootlessMachine,
  findRootlessProblems,
} from "./rootless-obstacles.ts";

const USUAL: RootlessMachine = {
  has: () => true,
  setting: () => undefined,
  refuses: undefined,
  isPastaConfined: () => false,
  tun: "usable",
  hasManyIds: true,
  install: (packages) => `install ${packages}`,
};

function machineWithout(...programs: string[]): Pick<RootlessMachine, "has"> {
  return { has: (program) => !programs.includes(program) };
}

describe("findRootlessProblems()", () => {
  it("finds nothing on a typical machine, with pasta or with slirp4netns", () => {
    expect(findRootlessProblems({ ...USUAL, ...machineWithout("pasta") })).toEqual([]);
    expect(findRootlessProblems({ ...USUAL, ...machineWithout("slirp4netns") })).toEqual([]);
  });

  it.each<[Partial<RootlessMachine>, string, string]>([
    [
      machineWithout("nft", "bridge", "portmap"),
      "networks",
      "install nftables containernetworking-plugins",
    ],
    [{ refuses: "bridge" }, "networks", "modprobe -a bridge"],
    [{ refuses: "namespace" }, "networks", "sudo sagong start"],
    [machineWithout("pasta", "slirp4netns"), "outside", "install slirp4netns"],
    [
      { ...machineWithout("slirp4netns"), isPastaConfined: () => true },
      "outside",
      "install slirp4netns",
    ],
    [{ tun: "missing" }, "outside", "modprobe tun"],
    [{ tun: "forbidden" }, "outside", "chmod 666 /dev/net/tun"],
    [{ hasManyIds: false, ...machineWithout("newuidmap") }, "users", "install uidmap"],
    [{ hasManyIds: false }, "users", "usermod --add-subuids"],
  ])("reports one problem for a machine with %j (blocks: %s, fix: %s)", (facts, blocks, fix) => {
    expect(findRootlessProblems({ ...USUAL, ...facts })).toMatchObject([
      { blocks, fix: expect.stringContaining(fix) },
    ]);
  });

  it("reports only AppArmor as the problem when Ubuntu's rule forbids user namespaces", () => {
    const rule = "kernel.apparmor_restrict_unprivileged_userns";
    const setting = (name: string): string => (name === rule ? "1" : "63000");
    const machine = { ...USUAL, refuses: "namespace", hasManyIds: false, setting } as const;
    expect(formatProblems(findRootlessProblems(machine))).toBe(
      `AppArmor forbids user namespaces. To fix it: sudo sysctl -w ${rule}=0`,
    );
  });
});
