import { describe, expect, it } from "vitest";
import type { Pod } from "../../gen/core-v1.ts";
import { withMatchedLabels } from "./match-label-keys.ts";

const labelSelector = { matchLabels: { app: "web" } };
const term = {
  topologyKey: "zone",
  labelSelector,
  matchLabelKeys: ["hash", "absent"],
  mismatchLabelKeys: ["tenant"],
};
const matched = {
  ...labelSelector,
  matchExpressions: [
    { key: "hash", operator: "In", values: ["1"] },
    { key: "tenant", operator: "NotIn", values: ["a"] },
  ],
};

const pod = (spec: Partial<NonNullable<Pod["spec"]>>): Pod => ({
  metadata: { name: "p", labels: { app: "web", hash: "1", tenant: "a" } },
  spec: { containers: [], ...spec },
});

describe("withMatchedLabels()", () => {
  it("copies the pod's label values into the selectors of its affinity terms", () => {
    const { spec } = withMatchedLabels(
      pod({
        affinity: {
          podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] },
          podAntiAffinity: {
            preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, podAffinityTerm: term }],
          },
        },
      }),
    );
    const { podAffinity, podAntiAffinity } = spec?.affinity ?? {};
    const [required] = podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
    const [preferred] = podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
    expect(required).toEqual({ ...term, labelSelector: matched });
    expect(preferred?.podAffinityTerm).toEqual({ ...term, labelSelector: matched });
  });

  it("copies label values into spread constraints, and skips terms without a selector", () => {
    const constraint = { maxSkew: 1, topologyKey: "zone", whenUnsatisfiable: "DoNotSchedule" };
    const keyed = { ...constraint, matchLabelKeys: ["hash"] };
    const { spec } = withMatchedLabels(
      pod({ topologySpreadConstraints: [{ ...keyed, labelSelector }, keyed] }),
    );
    const matchExpressions = [{ key: "hash", operator: "In", values: ["1"] }];
    expect(spec?.topologySpreadConstraints).toEqual([
      { ...keyed, labelSelector: { ...labelSelector, matchExpressions } },
      keyed,
    ]);
  });

  it("returns a pod without label keys unchanged", () => {
    const plain = pod({});
    expect(withMatchedLabels(plain)).toBe(plain);
  });
});
