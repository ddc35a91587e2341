import type { Container } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { developmentObject } from "./development-object.js";
import { templateOf } from "./pod-template.js";

function develop(container: Container) {
  const spec = { template: { spec: { containers: [container] } } };
  const object = { kind: "Deployment", metadata: { name: "web" }, spec };
  return templateOf(developmentObject(object, { image: "sha256:a", isBuilt: false, staged: [] }));
}

it("uses the local image, and replaces the pods if the image changes", () => {
  expect(develop({ name: "web", image: "web" })).toMatchObject({
    metadata: { annotations: { "sagong.dev/image": "sha256:a" } },
    spec: { terminationGracePeriodSeconds: 10, containers: [{ imagePullPolicy: "IfNotPresent" }] },
  });
});

it("keeps the pull policy of the compose file", () => {
  const template = develop({ name: "web", image: "web", imagePullPolicy: "Always" });
  expect(template?.spec?.containers[0]?.imagePullPolicy).toBe("Always");
});
