import { describe, expect, it } from "vitest";
import { describeMissingFeatures, type MachineGaps } from "./missing-features.ts";
import type { NetworkChoice } from "./pod-networks.ts";

const PODS = { kind: "pods", isChosen: false } as const;
const COMPLETE: MachineGaps = {
  isLinux: true,
  whyNoImages: undefined,
  hasRunc: true,
  problems: [],
  canHavePodNetworks: () => true,
  lowPortsFix: "sysctl 53",
};
const NO_NFT = { blocks: "networks", cause: "", fix: "", packages: "nftables" } as const;
const NO_SLIRP = { blocks: "outside", cause: "", fix: "", packages: "slirp4netns" } as const;
const NO_TUN = { blocks: "outside", cause: "", fix: "sudo modprobe tun" } as const;

const linesOf = (network: NetworkChoice, gaps: Partial<MachineGaps>): readonly string[] =>
  describeMissingFeatures(
    { network, runtime: { kind: "auto" }, isSingle: false },
    { ...COMPLETE, ...gaps },
  );

describe("describeMissingFeatures()", () => {
  it("says nothing if everything works", () => {
    expect(linesOf(PODS, {})).toEqual([]);
  });

  it("has one command for a machine with only Node", () => {
    const gaps = { whyNoImages: "runc", hasRunc: false, problems: [NO_NFT, NO_SLIRP, NO_TUN] };
    expect(linesOf({ kind: "host", isChosen: false }, gaps)).toEqual([
      'Only pods with the image "host" run, and services have no names and no ports below 1024.',
      expect.stringMatching(/new cluster: [^&]* runc nftables slirp4netns && sudo modprobe tun$/),
      expect.stringContaining("--network=host"),
    ]);
  });

  it("keeps a cluster that has pod networks", () => {
    expect(linesOf(PODS, { problems: [NO_TUN] })).toEqual([
      "Pods run, but they reach no other machine and pull no images.",
      "To add the rest, run this and start again: sudo modprobe tun",
    ]);
  });

  it("asks nothing for pod networks if the user has chosen the machine's network", () => {
    expect(linesOf({ kind: "host", isChosen: true }, { problems: [NO_NFT, NO_TUN] })).toEqual([
      "Pods run, but services have no names and no ports below 1024.",
      "To add the rest, run this and start again: sudo sysctl 53",
    ]);
  });

  it("names the upgrade step for a cluster of an earlier version", () => {
    const lines = linesOf({ kind: "host", isChosen: false }, { lowPortsFix: undefined });
    expect(lines.join("\n")).toMatch(/"host" run\.\n.*create a new cluster.*\n.*--network=host$/);
  });
});
