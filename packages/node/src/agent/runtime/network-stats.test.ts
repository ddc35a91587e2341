import { expect, it } from "vitest";
import { networkStats } from "./network-stats.ts";

it("networkStats() reads the traffic of each interface except loopback", () => {
  const text = `Inter-|   Receive                                                |  Transmit
 face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed
    lo: 46354 146 0 0 0 0 0 0 46354 146 0 0 0 0 0 0
  eth0: 4565 249 3 0 0 0 0 0 2289 190 1 0 0 0 0 0
`;
  expect(networkStats(text)).toEqual([
    {
      name: "eth0",
      rxBytes: 4565,
      rxPackets: 249,
      rxErrors: 3,
      rxDropped: 0,
      txBytes: 2289,
      txPackets: 190,
      txErrors: 1,
      txDropped: 0,
    },
  ]);
});
