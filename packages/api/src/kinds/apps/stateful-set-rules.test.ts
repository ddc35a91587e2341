import { expect, it } from "vitest";
import type { StatefulSet } from "../../gen/apps-v1.ts";
import { errorsOf } from "../../testing/kind-errors.ts";
import { STATEFUL_SET } from "./stateful-set.ts";

const container = {
  name: "c",
  image: "i",
  volumeMounts: [{ name: "data", mountPath: "/data" }],
};
const claim = {
  metadata: { name: "data" },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
};

function errorsWith(spec: object): readonly string[] {
  const labels = { app: "a" };
  const set: StatefulSet = {
    metadata: { name: "s", namespace: "default" },
    spec: {
      serviceName: "s",
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [container] } },
      volumeClaimTemplates: [claim],
      ...spec,
    },
  };
  return errorsOf(STATEFUL_SET, set);
}

it("a StatefulSet's pod template is validated together with its claim templates' volumes", () => {
  expect(errorsWith({})).toEqual([]);
  expect(errorsWith({ volumeClaimTemplates: [] })).toEqual([
    'spec.template.spec.containers[0].volumeMounts[0].name: Not found: "data"',
  ]);
});

it("a new StatefulSet must have valid claim templates and a valid service name", () => {
  const spec = { ...claim.spec, accessModes: [] };
  expect(errorsWith({ volumeClaimTemplates: [{ ...claim, spec }] })).toEqual([
    "spec.volumeClaimTemplates[0].spec.accessModes: Required value: at least 1 access mode is required",
  ]);
  expect(errorsWith({ serviceName: "a.b" })).toEqual([
    expect.stringMatching(/^spec\.serviceName: Invalid value: "a\.b"/),
  ]);
});
