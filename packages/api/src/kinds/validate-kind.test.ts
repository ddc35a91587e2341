import { describe, expect, it } from "vitest";
import { errorsOf } from "../testing/kind-errors.ts";
import type { Deployment } from "../gen/apps-v1.ts";
import type { Pod } from "../gen/core-v1.ts";
import { DEPLOYMENT } from "../kinds/apps/deployment.ts";
import { POD } from "../kinds/core/pod.ts";
import { FieldErrors } from "../validation/field-errors.ts";
import { VOLUME_ATTACHMENT } from "./storage/volume-attachment.ts";

/** An object from an old release that did not validate probes, finalizers and resources yet. */
const metadata = { name: "old", namespace: "default", finalizers: ["foo"] };
const labels = { app: "old" };
const spec = {
  containers: [
    {
      name: "main",
      image: "none",
      resources: { limits: { mem: "1Gi" } },
      livenessProbe: { exec: { command: ["true"] }, successThreshold: 2 },
    },
  ],
};

describe("an object that was stored before a rule existed", () => {
  const pod: Pod = { metadata, spec };
  const deployment: Deployment = {
    metadata,
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };

  it("is rejected if it is created as a new object", () => {
    expect(errorsOf(POD, pod)).toHaveLength(4);
    expect(errorsOf(DEPLOYMENT, deployment)).toHaveLength(4);
  });

  it("can still be updated and have its finalizers removed", () => {
    const labelled = { metadata: { ...metadata, labels }, spec };
    expect(errorsOf(POD, labelled, pod)).toEqual([]);
    expect(errorsOf(POD, { ...pod, metadata: { ...metadata, finalizers: [] } }, pod)).toEqual([]);
    const scaled = { ...deployment, spec: { ...deployment.spec, replicas: 3 } } as Deployment;
    expect(errorsOf(DEPLOYMENT, scaled, deployment)).toEqual([]);
  });

  it("cannot be updated to add a new violation", () => {
    const worse = { ...metadata, finalizers: ["foo", "bar"] };
    expect(errorsOf(POD, { ...pod, metadata: worse }, pod)).toEqual([
      'metadata.finalizers[1]: Invalid value: "bar": name is neither a standard finalizer name nor is it fully qualified',
    ]);
  });
});

it("the error for a long message of a volume attachment names the real limit", () => {
  const errors = new FieldErrors();
  const spec = { attacher: "a", nodeName: "n", source: { persistentVolumeName: "v" } };
  const status = { attached: false, attachError: { message: "x".repeat(1_025) } };
  VOLUME_ATTACHMENT.rules.status({ metadata, spec, status }, { metadata, spec }, errors);
  expect(errors.causes[0]?.message).toContain("1024 bytes");
});
