import {
  EXPIRE_IMAGES,
  isExpiredImage,
  isKeptImage,
  KEPT_IMAGES,
} from "@sagong/addons/annotations";
import { parseNamespacedImage } from "@sagong/api/extensions";
import { describe, expect, it } from "vitest";
import {
  isNamedByPod,
  mustKeepNamespacedImage,
  namespacedImageRefusal,
  namespacedNameOf,
} from "./namespaced-images.ts";

const [NEW, OLD] = [`sha256:${"a".repeat(64)}`, `sha256:${"b".repeat(64)}`];
const sent = (digest: string): string => `sagong.alt/shop/web@${digest}`;

describe("namespacedNameOf()", () => {
  it.each([sent(NEW), ` docker://${sent(NEW)}`, `sagong.alt/shop/web:1@${NEW}`])(
    "recognizes the spelling %j",
    (reference) => expect(namespacedNameOf(reference)).toBe(sent(NEW)),
  );

  it.each(["nginx", "example.com/sagong.alt/web", "No Name"])("ignores %j", (reference) =>
    expect(namespacedNameOf(reference)).toBeUndefined(),
  );
});

describe("namespacedImageRefusal()", () => {
  it("allows only the image's namespace, and only a name with a digest", () => {
    expect(namespacedImageRefusal(sent(NEW), "shop")).toBeUndefined();
    expect(namespacedImageRefusal(sent(NEW), "shop-2")).toContain(
      "Only pods of the namespace shop ",
    );
    expect(namespacedImageRefusal("sagong.alt/shop/web:latest", "shop")).toContain("incomplete");
  });
});

describe("mustKeepNamespacedImage()", () => {
  const listed = { [KEPT_IMAGES]: NEW };

  it.each([
    ["keeps an image of a kept release", [], [sent(NEW)], listed, true],
    ["gives up an image of a dropped release", [], [sent(OLD)], listed, false],
    ["keeps all images of a namespace without a list", [], [sent(OLD)], {}, true],
    ["keeps an image that was also built here", ["web:1"], [sent(OLD)], listed, true],
    ["gives up an image of a registry", ["nginx:1"], [`nginx@${NEW}`], listed, false],
  ])("%s", async (_, tags, digests, annotations, expected) => {
    const isKept = async (name: string): Promise<boolean> =>
      isKeptImage(parseNamespacedImage(name)?.digest ?? "", { metadata: { annotations } });
    const image = { id: "id", tags, digests, sizeBytes: 1 };
    expect(await mustKeepNamespacedImage(image, isKept)).toBe(expected);
  });
});

it.each([
  [{ [KEPT_IMAGES]: NEW, [EXPIRE_IMAGES]: "true" }, true],
  [{ [KEPT_IMAGES]: `${NEW},${OLD}`, [EXPIRE_IMAGES]: "true" }, false],
  [{ [KEPT_IMAGES]: NEW }, false],
  [{ [EXPIRE_IMAGES]: "true" }, false],
])("isExpiredImage() needs a list without the image, and permission: %#", (annotations, is) => {
  expect(isExpiredImage(OLD, { metadata: { annotations } })).toBe(is);
});

it("isNamedByPod() finds the image of a container that has not started", () => {
  const initContainers = [{ name: "a", image: `docker://${sent(OLD)}` }];
  const pods = [{ metadata: {}, spec: { initContainers, containers: [] } }];
  expect([isNamedByPod(sent(OLD), pods), isNamedByPod(sent(NEW), pods)]).toEqual([true, false]);
});
