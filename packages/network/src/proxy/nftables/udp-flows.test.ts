import { expect, it } from "vitest";
import { exampleRule } from "../testing/rule-examples.ts";
import { liveTargetsOf, findStaleFlows } from "./udp-flows.ts";

const endpoint = (address: string): { address: string; port: number; isLocal: boolean } => ({
  address,
  port: 5353,
  isLocal: false,
});
const flow = (to: string, port: number, by: string): string =>
  `udp      17 29 src=10.1.0.9 dst=${to} sport=4000 dport=${port} src=${by} dst=10.1.0.9 sport=5353 dport=4000 [ASSURED] mark=0 use=1`;

it("findStaleFlows() finds flows to endpoints that the service no longer has", () => {
  const dns = { protocol: "UDP", port: 53, nodePort: 30_053 } as const;
  const before = exampleRule("dns", [endpoint("10.1.0.1"), endpoint("10.1.0.2")], dns);
  const now = exampleRule("dns", [endpoint("10.1.0.2")], dns);
  const list = [
    flow("10.96.0.10", 53, "10.1.0.1"),
    flow("10.96.0.10", 53, "10.1.0.1"),
    flow("10.96.0.10", 53, "10.1.0.2"),
    flow("192.0.2.1", 30_053, "10.1.0.1"),
    flow("10.96.0.11", 53, "10.1.0.1"),
  ].join("\n");
  const stale = { endpoint: "10.1.0.1", port: "53", dst: "10.96.0.10" };
  expect(findStaleFlows(list, liveTargetsOf([now], [before]))).toEqual([
    stale,
    { ...stale, port: "30053", dst: "192.0.2.1" },
  ]);
  expect(findStaleFlows(list, liveTargetsOf([], [now]))).toHaveLength(3);
});
