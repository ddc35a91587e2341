import { podErrors } from "@sagong/fixtures/pod-errors";
import { describe, expect, it } from "vitest";
import { NAME_PART } from "../testing/name-forms.ts";

const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
const PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";

const termsWithExpression = (expression: object) => [
  { matchExpressions: [{ key: "a", ...expression }] },
];

describe("a node affinity is refused", () => {
  it.each([
    [[], "nodeSelectorTerms: Required value: must have at least one node selector term"],
    [
      termsWithExpression({ operator: "Foo" }),
      'nodeSelectorTerms[0].matchExpressions[0].operator: Invalid value: "Foo": not a valid selector operator',
    ],
    [
      termsWithExpression({ operator: "In" }),
      "nodeSelectorTerms[0].matchExpressions[0].values: Required value: must be specified when `operator` is 'In' or 'NotIn'",
    ],
    [
      termsWithExpression({ operator: "Exists", values: ["x"] }),
      "nodeSelectorTerms[0].matchExpressions[0].values: Forbidden: may not be specified when `operator` is 'Exists' or 'DoesNotExist'",
    ],
    [
      termsWithExpression({ operator: "Gt", values: ["1", "2"] }),
      "nodeSelectorTerms[0].matchExpressions[0].values: Required value: must be specified single value when `operator` is 'Lt' or 'Gt'",
    ],
    [
      [{ matchFields: [{ key: "metadata.uid", operator: "In", values: ["a"] }] }],
      'nodeSelectorTerms[0].matchFields[0].key: Invalid value: "metadata.uid": not a valid field selector key',
    ],
  ])("%j", (nodeSelectorTerms, why) => {
    const nodeAffinity = { [REQUIRED]: { nodeSelectorTerms } };
    expect(podErrors({ affinity: { nodeAffinity } })).toEqual([
      `spec.affinity.nodeAffinity.${REQUIRED}.${why}`,
    ]);
  });

  it("for an invalid preference weight", () => {
    const [preference] = termsWithExpression({ operator: "Exists" });
    const nodeAffinity = { [PREFERRED]: [{ weight: 0, preference }] };
    expect(podErrors({ affinity: { nodeAffinity } })).toEqual([
      `spec.affinity.nodeAffinity.${PREFERRED}[0].weight: Invalid value: 0: must be in the range 1-100`,
    ]);
  });
});

it("a pod affinity is refused without a topology key", () => {
  const term = { labelSelector: { matchLabels: { a: "b" } } };
  const at = `spec.affinity.podAffinity.${REQUIRED}[0].topologyKey`;
  expect(podErrors({ affinity: { podAffinity: { [REQUIRED]: [term] } } })).toEqual([
    `${at}: Required value: can not be empty`,
    `${at}: Invalid value: "": name part must be non-empty`,
    `${at}: Invalid value: "": ${NAME_PART}`,
  ]);
});

describe("a topology spread constraint is refused", () => {
  const constraint = { maxSkew: 1, topologyKey: "a", whenUnsatisfiable: "DoNotSchedule" };
  it.each([
    [{ maxSkew: 0 }, "[0].maxSkew: Invalid value: 0: must be greater than 0"],
    [{ topologyKey: "" }, "[0].topologyKey: Required value: can not be empty"],
    [
      { whenUnsatisfiable: "Foo" },
      '[0].whenUnsatisfiable: Unsupported value: "Foo": supported values: "DoNotSchedule", "ScheduleAnyway"',
    ],
  ])("%j", (more, why) => {
    const topologySpreadConstraints = [{ ...constraint, ...more }];
    expect(podErrors({ topologySpreadConstraints })).toEqual([
      `spec.topologySpreadConstraints${why}`,
    ]);
  });
});
