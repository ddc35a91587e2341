import { describe, expect, it } from "vitest";
import { errorsOf } from "../testing/kind-errors.ts";
import { LABEL_VALUE, NAME_PART } from "../testing/name-forms.ts";
import type { Deployment, ReplicaSet } from "../gen/apps-v1.ts";
import { DEPLOYMENT } from "../kinds/apps/deployment.ts";
import { REPLICA_SET } from "../kinds/apps/replica-set.ts";

const matchLabels = { app: "x" };
const MAIN = { name: "main", image: "none" };

/** Takes any object, because users can write wrong types. */
function deployment(spec: object, metadata: object = {}): Deployment {
  const template = {
    metadata: { labels: matchLabels, ...metadata },
    spec: { containers: [MAIN], ...spec },
  };
  return {
    metadata: { name: "d", namespace: "default" },
    spec: { selector: { matchLabels }, template },
  };
}

describe("a template is refused", () => {
  it.each([
    [
      { activeDeadlineSeconds: 5 },
      "activeDeadlineSeconds: Forbidden: activeDeadlineSeconds in ReplicaSet is not Supported",
    ],
    [
      { ephemeralContainers: [{ name: "e", image: "none" }] },
      "ephemeralContainers: Forbidden: ephemeral containers not allowed in pod template",
    ],
    [
      { restartPolicy: "Never" },
      'restartPolicy: Unsupported value: "Never": supported values: "Always"',
    ],
    [
      {
        containers: [{ ...MAIN, livenessProbe: { exec: { command: ["x"] }, successThreshold: 2 } }],
      },
      "containers[0].livenessProbe.successThreshold: Invalid value: 2: must be 1",
    ],
  ])("for an invalid pod spec: %j", (spec, why) => {
    expect(errorsOf(DEPLOYMENT, deployment(spec))).toEqual([`spec.template.spec.${why}`]);
  });

  it("for invalid labels and annotations, at the field paths that Kubernetes reports", () => {
    const metadata = { labels: { ...matchLabels, a: "b c" }, annotations: { "a b": "x" } };
    expect(errorsOf(DEPLOYMENT, deployment({}, metadata))).toEqual([
      `spec.template.labels: Invalid value: "b c": ${LABEL_VALUE}`,
      `spec.template.annotations: Invalid value: "a b": ${NAME_PART}`,
    ]);
  });

  it("but spaces around an image name are accepted, unlike in a pod", () => {
    const containers = [{ name: "main", image: "none " }];
    expect(errorsOf(DEPLOYMENT, deployment({ containers }))).toEqual([]);
  });
});

describe("a workload is refused", () => {
  const NOT_NEGATIVE = "must be greater than or equal to 0";
  const { metadata, spec } = deployment({});

  it("if it is a deployment with a negative revisionHistoryLimit", () => {
    const object = { metadata, spec: { ...spec, revisionHistoryLimit: -1 } } as Deployment;
    expect(errorsOf(DEPLOYMENT, object)).toEqual([
      `spec.revisionHistoryLimit: Invalid value: -1: ${NOT_NEGATIVE}`,
    ]);
  });

  it("if its selector lists values for the Exists operator", () => {
    const selector = {
      matchLabels,
      matchExpressions: [{ key: "app", operator: "Exists", values: ["x"] }],
    };
    const object = { metadata, spec: { ...spec, selector } } as Deployment;
    expect(errorsOf(DEPLOYMENT, object)).toEqual([
      "spec.selector.matchExpressions[0].values: Forbidden: may not be specified when `operator` is 'Exists' or 'DoesNotExist'",
      expect.stringContaining("spec.selector: Invalid value:"),
    ]);
  });

  it("if it is a replica set with a negative minReadySeconds", () => {
    const object = { metadata, spec: { ...spec, minReadySeconds: -1 } } as ReplicaSet;
    expect(errorsOf(REPLICA_SET, object)).toEqual([
      `spec.minReadySeconds: Invalid value: -1: ${NOT_NEGATIVE}`,
    ]);
  });
});
