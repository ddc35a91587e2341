import { expect, it } from "vitest";
import { STATEFUL_SET } from "./stateful-set.ts";

const type = "RollingUpdate";

it.each([
  [undefined, { type, rollingUpdate: { partition: 0, maxUnavailable: 1 } }],
  [
    { rollingUpdate: { partition: 2 } },
    { type, rollingUpdate: { partition: 2, maxUnavailable: 1 } },
  ],
  [
    { type, rollingUpdate: {} },
    { type, rollingUpdate: { partition: 0, maxUnavailable: 1 } },
  ],
  [{ type }, { type }],
  [{ type: "OnDelete" }, { type: "OnDelete" }],
])("the update strategy %j is stored as %j", (updateStrategy, stored) => {
  const template = { metadata: {}, spec: { containers: [] } };
  const set = { metadata: {}, spec: { serviceName: "a", selector: {}, template, updateStrategy } };
  expect(STATEFUL_SET.defaults?.(set).spec?.updateStrategy).toEqual(stored);
});
