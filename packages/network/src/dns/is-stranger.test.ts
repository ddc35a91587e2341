import { expect, it } from "vitest";
import { BY_SENDER_ADDRESS, isStranger } from "./is-stranger.ts";

const known = BY_SENDER_ADDRESS.keysOf({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "web" },
  status: { hostIP: "203.0.113.1", podIPs: [{ ip: "2001:db8::1" }] },
});

it.each([
  ["203.0.113.9", true],
  ["::ffff:203.0.113.9", true],
  ["2001:db8::9", true],
  ["203.0.113.1", false],
  ["::ffff:203.0.113.1", false],
  ["2001:db8::1", false],
  ["10.244.0.7", false],
  ["::ffff:127.0.0.1", false],
  ["fd00:244::7", false],
  ["fe80::1%eth0", false],
])("isStranger(%j) is %s", (sender, expected) => {
  expect(isStranger(sender, (address) => known.includes(address))).toBe(expected);
});
