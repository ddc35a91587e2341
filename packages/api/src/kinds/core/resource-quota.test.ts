import { expect, it } from "vitest";
import { RESOURCE_QUOTA } from "./resource-quota.ts";

it("a new quota gets a warning if it allows more requests than limits", () => {
  const hard = {
    cpu: "2",
    "limits.cpu": "1500m",
    "requests.memory": "1Gi",
    "limits.memory": "1Gi",
  };
  expect(RESOURCE_QUOTA.warnings({ metadata: {}, spec: { hard } }, undefined)).toEqual([
    "ResourceQuota cpu (2) should be less than limits.cpu (1500m)",
  ]);
});
