import { expect, it } from "vitest";
import { lostQuorumMessage } from "./majority-watch.ts";

it("lostQuorumMessage() names the missing machines, and says how to continue without them", () => {
  const members = ["a", "b", "c"].map((name, i) => ({
    name,
    peerUrls: [`https://10.0.0.${i + 1}:2380`],
    isLearner: false,
  }));
  expect(
    lostQuorumMessage(members, { missing: members.slice(1).toReversed(), isService: true }),
  ).toBe(
    "Waiting for b (10.0.0.2) and c (10.0.0.3): the control plane needs 2 of its 3 machines. Start them, or check the network to them. " +
      "If they are lost for good, continue with this machine alone: sagong init --service --force-new-cluster",
  );
});
