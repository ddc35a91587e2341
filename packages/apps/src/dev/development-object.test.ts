import type { Container } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { writtenPlaces } from "../project/handover/written-places.ts";
import { templateOf } from "../project/pod-template.ts";
import { applyDevOverrides } from "./development-object.ts";

function toDevObject(container: Container) {
  const spec = { template: { spec: { containers: [container] } } };
  const object = { kind: "Deployment", metadata: { name: "web" }, spec };
  return templateOf(applyDevOverrides(object, { image: "sha256:a", isBuilt: false, staged: [] }));
}

it("uses the local image, and replaces the pods if the image changes", () => {
  expect(toDevObject({ name: "web", image: "web" })).toMatchObject({
    metadata: { annotations: { "sagong.dev/image": "sha256:a" } },
    spec: { terminationGracePeriodSeconds: 10, containers: [{ imagePullPolicy: "IfNotPresent" }] },
  });
});

it("keeps the pull policy of the compose file", () => {
  const template = toDevObject({ name: "web", image: "web", imagePullPolicy: "Always" });
  expect(template?.spec?.containers[0]?.imagePullPolicy).toBe("Always");
});

it.each([
  [2, "/kept", "StatefulSet"],
  [1, "/kept", "Deployment"],
  [2, undefined, "Deployment"],
])("runs %i replicas with the anonymous folder %s as a %s", (replicas, anonymousFolder, kind) => {
  const object = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: {},
    spec: { replicas, template: {} },
  };
  const found = applyDevOverrides(object, { isBuilt: false, staged: [], anonymousFolder });
  expect(found).toMatchObject({ kind, spec: { replicas } });
  expect(writtenPlaces(found)).toEqual(anonymousFolder ? ["host/kept/"] : []);
});
