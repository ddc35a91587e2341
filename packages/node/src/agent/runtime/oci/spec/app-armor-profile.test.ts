import { describe, expect, it } from "vitest";
import type { ContainerSecurity } from "../../model/container-config.ts";
import { appArmorProfile, DEFAULT_PROFILE, defaultProfileText } from "./app-armor-profile.ts";

const LOADED = { profiles: new Set([DEFAULT_PROFILE, "deny-write"]) };
const localhostProfile = (name: string) => ({ type: "Localhost", name }) as const;

describe("appArmorProfile()", () => {
  it.each<[ContainerSecurity, string | undefined]>([
    [{}, DEFAULT_PROFILE],
    [{ appArmor: { type: "RuntimeDefault" } }, DEFAULT_PROFILE],
    [{ appArmor: { type: "Unconfined" } }, "unconfined"],
    [{ appArmor: localhostProfile("deny-write") }, "deny-write"],
    [{ privileged: true }, undefined],
    [{ privileged: true, appArmor: { type: "RuntimeDefault" } }, undefined],
    [{ privileged: true, appArmor: localhostProfile("deny-write") }, "deny-write"],
  ])("%j selects the profile %s", (security, profile) => {
    expect(appArmorProfile(security, LOADED)).toBe(profile);
  });

  it("rejects a profile that is not loaded, with containerd's message", () => {
    expect(() => appArmorProfile({ appArmor: localhostProfile("other") }, LOADED)).toThrow(
      "failed to get container spec opts: failed to generate apparmor spec opts: apparmor profile not found other",
    );
  });

  it("fails only the containers that request the default profile if that profile is missing", () => {
    const none = { profiles: new Set<string>() };
    expect(appArmorProfile({}, none)).toBeUndefined();
    expect(() => appArmorProfile({ appArmor: { type: "RuntimeDefault" } }, none)).toThrow(
      "apparmor profile not found sagong-default",
    );
  });
});

describe("defaultProfileText()", () => {
  const text = defaultProfileText({ hasAbi: true });

  it("names an ABI in which the rule network allows Unix sockets, if the machine has it", () => {
    expect(text).toMatch(/^abi <abi\/3\.0>,\nprofile /);
    expect(defaultProfileText({ hasAbi: false })).toMatch(/^profile /);
  });

  it("lets processes with a stacked label signal and trace each other, but not the machine", () => {
    for (const rule of [/signal \(send\) peer=(.*),/g, /ptrace .* peer=(.*),/g]) {
      const peers = Array.from(text.matchAll(rule), ([, peer]) => peer);
      expect(peers).toEqual(["sagong-default", '"sagong-default//&unconfined"']);
    }
  });

  it("denies writes to /sys, except for cgroups", () => {
    const denied = [...text.matchAll(/deny (\/sys\S*) wkl,/g)].map(
      ([, glob = ""]) =>
        new RegExp(`^${glob.replaceAll("*/**", "[^/]*/.+").replaceAll("/", String.raw`\/`)}$`),
    );
    const isDenied = (path: string) => denied.some((rule) => rule.test(path));
    expect(isDenied("/sys/fs/cgroup/memory.max")).toBe(false);
    expect(isDenied("/sys/kernel/mm/ksm/run")).toBe(true);
    expect(isDenied("/sys/fs/ext4/sda/trigger")).toBe(true);
    expect(isDenied("/sys/firmware/x")).toBe(true);
  });
});
