import { describe, expect, it } from "vitest";
import { errorsOf } from "../../testing/kind-errors.ts";
import type { Pod, PodSpec } from "../../gen/core-v1.ts";
import { POD } from "./pod.ts";

const MAIN = { name: "main", image: "none" };
const pod = (spec: Partial<PodSpec>): Pod => ({
  metadata: { name: "p", namespace: "default" },
  spec: { containers: [MAIN], ...spec },
});
const NOTHING_ELSE = expect.stringContaining(
  "spec: Forbidden: pod updates may not change fields other than `spec.containers[*].image`",
) as string;

const toleration = { key: "a", operator: "Exists", effect: "NoExecute" };
const gated = { schedulingGates: [{ name: "a.io/x" }, { name: "a.io/y" }] };
const specWithNodeAffinity = (
  ...terms: NonNullable<PodSpec["nodeSelector"]>[]
): Partial<PodSpec> => ({
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: terms.map((labels) => ({
          matchExpressions: Object.entries(labels).map(([key, value]) => ({
            key,
            operator: "In",
            values: [value],
          })),
        })),
      },
    },
  },
});

type Change = readonly [Partial<PodSpec>, Partial<PodSpec>];

describe("an update of a pod", () => {
  it.each<Change>([
    [{}, { containers: [{ ...MAIN, image: "other" }] }],
    [{}, { activeDeadlineSeconds: 10 }],
    [{ activeDeadlineSeconds: 10 }, { activeDeadlineSeconds: 5 }],
    [{ tolerations: [toleration] }, { tolerations: [{ ...toleration, tolerationSeconds: 5 }] }],
    [{}, { tolerations: [toleration] }],
    [{ terminationGracePeriodSeconds: -1 }, { terminationGracePeriodSeconds: 1 }],
    [gated, { schedulingGates: [{ name: "a.io/y" }] }],
    [gated, {}],
    [gated, { ...gated, nodeSelector: { a: "b" } }],
    [gated, { ...gated, ...specWithNodeAffinity({ a: "b" }) }],
    [
      { ...gated, ...specWithNodeAffinity({ a: "b" }) },
      { ...gated, ...specWithNodeAffinity({ a: "b", c: "d" }) },
    ],
  ])("accepts %j, then %j", (before, now) => {
    expect(errorsOf(POD, pod(now), pod(before))).toEqual([]);
  });

  it.each<readonly [...Change, readonly string[]]>([
    [{}, { containers: [{ ...MAIN, command: ["x"] }] }, [NOTHING_ELSE]],
    [
      {},
      { containers: [MAIN, { name: "other", image: "none" }] },
      ["spec.containers: Forbidden: pod updates may not add or remove containers"],
    ],
    [
      { activeDeadlineSeconds: 10 },
      { activeDeadlineSeconds: 20 },
      [
        "spec.activeDeadlineSeconds: Invalid value: 20: must be less than or equal to previous value",
      ],
    ],
    [
      { activeDeadlineSeconds: 10 },
      {},
      [
        "spec.activeDeadlineSeconds: Invalid value: null: must not update from a positive integer to nil value",
      ],
    ],
    [
      { tolerations: [toleration] },
      { tolerations: [] },
      [
        "spec.tolerations: Forbidden: existing toleration can not be modified except its tolerationSeconds",
      ],
    ],
    [{ terminationGracePeriodSeconds: 30 }, { terminationGracePeriodSeconds: 5 }, [NOTHING_ELSE]],
    [{}, { nodeSelector: { a: "b" } }, [NOTHING_ELSE]],
    [
      {},
      { schedulingGates: [{ name: "a.io/x" }] },
      [
        "spec.schedulingGates[0].name: Forbidden: only deletion is allowed, but found new scheduling gate 'a.io/x'",
      ],
    ],
    [
      { ...gated, nodeSelector: { a: "b" } },
      { ...gated, nodeSelector: { a: "c" } },
      [
        'spec.nodeSelector: Invalid value: {"a":"c"}: only additions to spec.nodeSelector are allowed (no mutations or deletions)',
      ],
    ],
  ])("refuses %j, then %j", (before, now, why) => {
    expect(errorsOf(POD, pod(now), pod(before))).toEqual(why);
  });
});
