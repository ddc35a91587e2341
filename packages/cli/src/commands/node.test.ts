import { typeCommand } from "@sagong/base/testing";
import { expect, it } from "vitest";
import { nodeCommand } from "./node.ts";

it.each(["10.0.0.1,10.0.0.2", "10.0.0.1,fd00::1,fd00::2"])(
  "nodeCommand() rejects --node-ip=%s: two addresses must differ in IP family",
  async (ips) => {
    const { code, err } = await typeCommand(nodeCommand, [`--node-ip=${ips}`]);
    expect(err).toContain("Expected an IP address, or one of IPv4 and one of IPv6.");
    expect(code).toBe(2);
  },
);

it.each([
  ["--image-pull-credentials-verification-policy=Sometimes", "Allowed choices are NeverVerify", 2],
  ["--preloaded-images-verification-allowlist=r.example/a", "expected NeverVerifyAllowlisted", 1],
])("nodeCommand() refuses %s", async (flag, message, exitCode) => {
  const { code, err } = await typeCommand(nodeCommand, [flag]);
  expect(err).toContain(message);
  expect(code).toBe(exitCode);
});
