import type { Container, Node, Pod } from "@sagong/api/gen/core-v1";
import { expect, it } from "vitest";
import { fallbackWarning, noContainerWarning, skippableImages } from "./no-container-warnings.js";

it("noContainerWarning() counts only pods whose image was skipped", () => {
  const pod = (name: string, image: string, containerID: string) =>
    ({
      metadata: { name },
      status: { containerStatuses: [{ image, containerID }] },
    }) as unknown as Pod;
  const fine = [pod("a", "host", "process://1"), pod("b", "shop", "oci://2")];
  const bare = pod("c", "shop", "process://3");
  expect(noContainerWarning(fine)).toBeUndefined();
  expect(noContainerWarning([...fine, bare])).toContain("pod/c has no container");
  expect(noContainerWarning([bare, ...fine, bare])).toContain("pod/c and 1 more have no container");
});

it.each<[Partial<Container>, readonly string[]]>([
  [{ image: "shop", command: ["sh"] }, ["shop"]],
  [{ image: "shop", args: ["sh"] }, ["shop"]],
  [{ image: "shop" }, []],
  [{ image: "host", command: ["sh"] }, []],
])("skippableImages() of a container %j is %j", (container, images) => {
  const spec = { template: { spec: { containers: [container] } } };
  const object = { apiVersion: "apps/v1", kind: "Deployment", metadata: {}, spec };
  expect(skippableImages(object)).toEqual(images);
});

it("fallbackWarning() names only a node that may skip the image", () => {
  const warn = (
    image: string,
    runtime: string,
    declaredFeatures = ["SagongHostProcessFallback"],
  ) => {
    const images = [{ names: ["docker.io/library/shop:latest"] }];
    const status = { declaredFeatures, images, nodeInfo: { containerRuntimeVersion: runtime } };
    return fallbackWarning(
      "pod/a",
      [image],
      [{ metadata: { name: "n" }, status } as unknown as Node],
    );
  };
  expect(warn("shop", "runc://1")).toBeUndefined();
  expect(warn("shop:2", "runc://1", [])).toBeUndefined();
  expect(warn("shop:2", "runc://1")).toContain("no container on node/n if shop:2 is not available");
  expect(warn("shop", "process://1")).toContain("no container on node/n, which runs commands");
});
