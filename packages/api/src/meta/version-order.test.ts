import { expect, it } from "vitest";
import { compareVersions, isStable, preferredVersions } from "./version-order.ts";

it("compareVersions() sorts stable versions first, then by descending version number", () => {
  const versions = ["v1beta1", "v2", "foo", "v1", "v2alpha1", "v10", "v1beta2", "v3beta1"];
  expect(versions.toSorted(compareVersions)).toEqual([
    "v10",
    "v2",
    "v1",
    "v3beta1",
    "v1beta2",
    "v1beta1",
    "v2alpha1",
    "foo",
  ]);
  expect(versions.filter(isStable)).toEqual(["v2", "foo", "v1", "v10"]);
});

it("preferredVersions() names each resource once", () => {
  const of = (group: string, version: string, resource = "things") => ({
    group,
    version,
    resource,
  });
  const all = [of("a", "v1"), of("b", "v1beta1"), of("a", "v2"), of("a", "v1", "others")];
  expect(preferredVersions(all)).toEqual([all[2], all[1], all[3]]);
});
