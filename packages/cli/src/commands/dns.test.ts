import { typeCommand } from "@sagong/base/testing";
import { expect, it } from "vitest";
import { dnsCommand } from "./dns.ts";

it.each([
  [["--listen=here:53"], "Expected an IP address, with or without a port"],
  [["--listen=127.0.0.1:70000"], "Expected an IP address, with or without a port"],
  [["--upstream=192.0.2.1,"], "Expected an IP address, with or without a port"],
  [["--cluster-domain=a..b"], "Expected a domain name such as cluster.local."],
])("dnsCommand() rejects %j, and says what it expects", async (args, sentence) => {
  const { code, err } = await typeCommand(dnsCommand, args);
  expect(err).toContain(sentence);
  expect(code).toBe(2);
});

it("dnsCommand() reports a missing kubeconfig", async () => {
  const { code, err } = await typeCommand(dnsCommand, [
    "--kubeconfig=/nowhere/kubeconfig",
    "--upstream=none",
  ]);
  expect(err).toMatch(/^sagong dns: .*\/nowhere\/kubeconfig/);
  expect(code).toBe(1);
});
