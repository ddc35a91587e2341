import { expect, it } from "vitest";
import { buildInfo } from "./build-info.ts";
import { architectureName } from "./processor-name.ts";

it("buildInfo() names the platform as Kubernetes does", () => {
  expect(["x64", "arm64", "ppc64"].map(architectureName)).toEqual(["amd64", "arm64", "ppc64le"]);
  expect(buildInfo().platform).toBe(`${process.platform}/${architectureName(process.arch)}`);
});
