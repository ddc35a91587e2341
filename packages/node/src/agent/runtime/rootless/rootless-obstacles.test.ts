import { describe, expect, it } from "vitest";
import { obstaclesText, type RootlessMachine, rootlessObstacles } from "./rootless-obstacles.js";

const USUAL: RootlessMachine = {
  has: () => true,
  setting: () => undefined,
  refuses: undefined,
  isPastaConfined: () => false,
  tun: "usable",
  hasManyIds: true,
  install: (packages) => `install ${packages}`,
};

function without(...programs: string[]): Pick<RootlessMachine, "has"> {
  return { has: (program) => !programs.includes(program) };
}

describe("rootlessObstacles()", () => {
  it("finds nothing on a typical machine, with pasta or with slirp4netns", () => {
    expect(rootlessObstacles({ ...USUAL, ...without("pasta") })).toEqual([]);
    expect(rootlessObstacles({ ...USUAL, ...without("slirp4netns") })).toEqual([]);
  });

  it.each<[Partial<RootlessMachine>, string, string]>([
    [
      without("nft", "bridge", "portmap"),
      "networks",
      "install nftables containernetworking-plugins",
    ],
    [{ refuses: "bridge" }, "networks", "modprobe -a bridge"],
    [{ refuses: "namespace" }, "networks", "sudo sagong start"],
    [without("pasta", "slirp4netns"), "outside", "install slirp4netns"],
    [{ ...without("slirp4netns"), isPastaConfined: () => true }, "outside", "install slirp4netns"],
    [{ tun: "missing" }, "outside", "modprobe tun"],
    [{ tun: "forbidden" }, "outside", "chmod 666 /dev/net/tun"],
    [{ hasManyIds: false, ...without("newuidmap") }, "users", "install uidmap"],
    [{ hasManyIds: false }, "users", "usermod --add-subuids"],
  ])("names one obstacle and its fix when the machine has %j (%s: %s)", (facts, blocks, fix) => {
    expect(rootlessObstacles({ ...USUAL, ...facts })).toMatchObject([
      { blocks, fix: expect.stringContaining(fix) },
    ]);
  });

  it("names only AppArmor when Ubuntu's rule forbids user namespaces", () => {
    const rule = "kernel.apparmor_restrict_unprivileged_userns";
    const setting = (name: string): string => (name === rule ? "1" : "63000");
    const machine = { ...USUAL, refuses: "namespace", hasManyIds: false, setting } as const;
    expect(obstaclesText(rootlessObstacles(machine))).toBe(
      `AppArmor forbids user namespaces. To fix it: sudo sysctl -w ${rule}=0`,
    );
  });
});
