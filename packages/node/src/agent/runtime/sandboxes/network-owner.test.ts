import { expect, it } from "vitest";
import type { PodSandbox, PodSandboxConfig } from "../model/pod-sandbox.ts";
import { networkOwner } from "./network-owner.ts";

function sandbox(config: Partial<PodSandboxConfig>, more: Partial<PodSandbox> = {}): PodSandbox {
  const usual = { namespace: "shop", name: "p", uid: "u", logDirectory: "/logs" };
  return {
    id: "a",
    ip: "",
    createdAtMs: 1,
    isReady: true,
    config: { ...usual, ...config },
    ...more,
  };
}

const client = sandbox({ joinsNetwork: "vpn" });
const offer = { offersNetwork: "vpn" };

it("networkOwner() chooses the newest pod that offers to share its network", () => {
  const newest = sandbox(offer, { createdAtMs: 2 });
  expect(networkOwner(client, [sandbox(offer), newest, client])).toBe(newest);
  expect(networkOwner(newest, [client])).toBe(newest);
});

it.each([
  ["offers nothing", sandbox({ name: "vpn" })],
  ["is in another namespace", sandbox({ ...offer, namespace: "other" })],
  ["has the machine's network", sandbox({ ...offer, hostNetwork: true })],
  ["has stopped", sandbox(offer, { isReady: false })],
])("networkOwner() refuses a pod that %s", (_, other) => {
  expect(() => networkOwner(client, [other, client])).toThrow('sagong.dev/join-network is "vpn"');
});
