import { podErrors } from "@sagong/fixtures/pod-errors";
import { describe, expect, it } from "vitest";
import { LABEL } from "../testing/name-forms.ts";

describe("a pod's network settings are refused", () => {
  it.each([
    [{ hostname: "A_b" }, `hostname: Invalid value: "A_b": ${LABEL}`],
    [{ subdomain: "A_b" }, `subdomain: Invalid value: "A_b": ${LABEL}`],
    [
      { dnsPolicy: "Foo" },
      'dnsPolicy: Unsupported value: "Foo": supported values: "ClusterFirstWithHostNet", "ClusterFirst", "Default", "None"',
    ],
    [
      { dnsPolicy: "None" },
      "dnsConfig: Required value: must provide `dnsConfig` when `dnsPolicy` is None",
    ],
    [
      { dnsPolicy: "None", dnsConfig: {} },
      "dnsConfig.nameservers: Required value: must provide at least one DNS nameserver when `dnsPolicy` is None",
    ],
    [
      { hostAliases: [{ ip: "x", hostnames: ["a"] }] },
      'hostAliases[0].ip: Invalid value: "x": must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)',
    ],
  ])("%j", (spec, why) => {
    expect(podErrors(spec)).toEqual([`spec.${why}`]);
  });
});
