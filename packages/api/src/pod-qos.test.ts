import { expect, it } from "vitest";
import { qosClass } from "./pod-qos.ts";

it.each([
  [{}, "Guaranteed"],
  [{ requests: {}, limits: {} }, "Guaranteed"],
  [{ requests: { cpu: "1" } }, "Burstable"],
])("qosClass() with the pod-level resources %j is %s", (resources, expected) => {
  const amounts = { cpu: "1", memory: "1Gi" };
  const containers = [{ name: "c", resources: { requests: amounts, limits: amounts } }];
  expect(qosClass({ metadata: {}, spec: { resources, containers } })).toBe(expected);
});
