import { typeCommand } from "@sagong/base/testing";
import { expect, it } from "vitest";
import { proxyCommand } from "./proxy.ts";

it.each([
  [["--proxy-mode=ipvs"], "Allowed choices are auto, nftables, userspace."],
  [["--nodeport-addresses=10.0.0.0/8,all"], 'Expected ranges such as 10.0.0.0/8, found "all".'],
  [["--table-name=a;b"], "Expected a letter, then up to 99 letters"],
  [["--healthz-bind-address=here"], "Expected an IP address, with or without a port"],
])("proxyCommand() rejects %j, and says what it expects", async (args, sentence) => {
  const { code, err } = await typeCommand(proxyCommand, args);
  expect(err).toContain(sentence);
  expect(code).toBe(2);
});

it("proxyCommand() reports a missing kubeconfig", async () => {
  const { code, err } = await typeCommand(proxyCommand, ["--kubeconfig=/nowhere/kubeconfig"]);
  expect(err).toMatch(/^sagong proxy: .*\/nowhere\/kubeconfig/);
  expect(code).toBe(1);
});
