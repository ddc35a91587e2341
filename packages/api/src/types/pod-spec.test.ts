import { podErrors } from "@sagong/fixtures/pod-errors";
import { describe, expect, it } from "vitest";
import type { Deployment } from "../gen/apps-v1.ts";
import { DEPLOYMENT } from "../kinds/apps/deployment.ts";
import { errorsOf } from "../testing/kind-errors.ts";
import { LABEL_VALUE, NAME_PART, SUBDOMAIN } from "../testing/name-forms.ts";

const MAIN = { name: "main", image: "none" };

describe("a pod's spec is refused", () => {
  const KEY = `Invalid value: "a b": ${NAME_PART}`;

  it.each([
    [{ containers: [] }, ["containers: Required value"]],
    [
      { restartPolicy: "Sometimes" },
      [
        'restartPolicy: Unsupported value: "Sometimes": supported values: "Always", "OnFailure", "Never"',
      ],
    ],
    [{ nodeSelector: { a: "b c" } }, [`nodeSelector: Invalid value: "b c": ${LABEL_VALUE}`]],
    [{ nodeSelector: { "a b": "c" } }, [`nodeSelector: ${KEY}`]],
    [{ nodeName: "No_Node" }, [`nodeName: Invalid value: "No_Node": ${SUBDOMAIN}`]],
    [
      { activeDeadlineSeconds: 0 },
      ["activeDeadlineSeconds: Invalid value: 0: must be between 1 and 2147483647, inclusive"],
    ],
    [
      { preemptionPolicy: "Foo" },
      [
        'preemptionPolicy: Unsupported value: "Foo": supported values: "PreemptLowerPriority", "Never"',
      ],
    ],
    [{ schedulingGates: [{ name: "a b" }] }, [`schedulingGates[0]: ${KEY}`]],
    [
      { schedulingGates: [{ name: "a" }, { name: "a" }] },
      ['schedulingGates[1]: Duplicate value: "a"'],
    ],
    [
      { schedulingGates: [{ name: "a" }], nodeName: "node-1" },
      ["nodeName: Forbidden: cannot be set until all schedulingGates have been cleared"],
    ],
    [{ readinessGates: [{ conditionType: "a b" }] }, [`readinessGates[0].conditionType: ${KEY}`]],
    [
      { ephemeralContainers: [{ name: "e", image: "none" }] },
      ["ephemeralContainers: Forbidden: cannot be set on create"],
    ],
    [
      {
        hostUsers: false,
        volumes: [{ name: "v", persistentVolumeClaim: { claimName: "v" } }],
        containers: [
          { name: "c", image: "none", volumeDevices: [{ name: "v", devicePath: "/dev/v" }] },
        ],
      },
      ["containers[0].volumeDevices: Forbidden: when `hostUsers` is false"],
    ],
    [
      { os: { name: "plan9" } },
      ['os: Unsupported value: "plan9": supported values: "linux", "windows"'],
    ],
    [
      { tolerations: [{ key: "a", operator: "Like" }] },
      ['tolerations[0].operator: Unsupported value: "Like": supported values: "Equal", "Exists"'],
    ],
    [
      { tolerations: [{ key: "a", operator: "Exists", tolerationSeconds: 1 }] },
      [
        "tolerations[0].effect: Invalid value: \"\": effect must be 'NoExecute' when `tolerationSeconds` is set",
      ],
    ],
    [
      {
        hostNetwork: true,
        containers: [{ name: "c", image: "none", ports: [{ containerPort: 80, hostPort: 81 }] }],
      },
      [
        "containers[0].ports[0].hostPort: Invalid value: 81: must match `containerPort` when `hostNetwork` is true",
      ],
    ],
  ])("%j", (spec, why) => {
    expect(podErrors(spec)).toEqual(why.map((line) => `spec.${line}`));
  });

  it("but the API server's default tolerations are accepted", () => {
    const operator = "Exists";
    const key = "node.kubernetes.io/not-ready";
    const tolerations = [{ key, operator, effect: "NoExecute", tolerationSeconds: 300 }];
    expect(podErrors({ tolerations: [...tolerations, { operator }] })).toEqual([]);
  });
});

describe("the rules of a Deployment refuse", () => {
  const labels = { app: "x" };
  const template = { metadata: { labels }, spec: { containers: [MAIN] } };
  const errors = (spec: Deployment["spec"] | object): string[] => {
    const metadata = { name: "d", namespace: "default" };
    const deployment = { metadata, spec } as Deployment; // Required fields may be missing.
    return errorsOf(DEPLOYMENT, deployment);
  };
  const specWithStrategy = (strategy: object): object => ({
    selector: { matchLabels: labels },
    template,
    strategy,
  });

  it("an empty spec, with Kubernetes' three messages", () => {
    expect(errors({})).toEqual([
      "spec.selector: Required value",
      "spec.template.metadata.labels: Invalid value: null: `selector` does not match template `labels`",
      "spec.template.spec.containers: Required value",
    ]);
  });

  it("a rollout that could never progress, and an unknown strategy", () => {
    expect(
      errors(specWithStrategy({ rollingUpdate: { maxSurge: 0, maxUnavailable: "0%" } })),
    ).toEqual([
      'spec.strategy.rollingUpdate.maxUnavailable: Invalid value: "0%": may not be 0 when `maxSurge` is 0',
    ]);
    expect(errors(specWithStrategy({ type: "Recreate", rollingUpdate: { maxSurge: 1 } }))).toEqual([
      "spec.strategy.rollingUpdate: Forbidden: may not be specified when strategy `type` is 'Recreate'",
    ]);
    expect(
      errors(specWithStrategy({ rollingUpdate: { maxSurge: 1, maxUnavailable: "101%" } })),
    ).toEqual([
      'spec.strategy.rollingUpdate.maxUnavailable: Invalid value: "101%": must not be greater than 100%',
    ]);
  });
});
