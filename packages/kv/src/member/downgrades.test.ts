import { expect, it } from "vitest";
import { DowngradeAction, DowngradeRequest } from "../gen/rpc.ts";
import { downgradeTarget } from "./downgrades.ts";

const cluster = { major: 3, minor: 6 };

function targetOrError(action: number, version: string, current = ""): string {
  try {
    return downgradeTarget(DowngradeRequest.create({ action, version }), { cluster, current });
  } catch (error) {
    return String(error);
  }
}

it("downgradeTarget() allows only the previous minor version, and one downgrade at a time", () => {
  const { VALIDATE, ENABLE, CANCEL } = DowngradeAction;
  expect(targetOrError(VALIDATE, "3.5.0")).toBe("3.5.0");
  expect(targetOrError(ENABLE, "3.5")).toBe("3.5.0");
  expect(targetOrError(ENABLE, "3.4.0")).toContain("invalid downgrade target version");
  expect(targetOrError(ENABLE, "3.6.0")).toContain("invalid downgrade target version");
  expect(targetOrError(ENABLE, "old")).toContain("wrong downgrade target version format");
  expect(targetOrError(VALIDATE, "3.5.0", "3.5.0")).toContain(
    "cluster has a downgrade job in progress",
  );
  expect(targetOrError(CANCEL, "", "3.5.0")).toBe("");
  expect(targetOrError(CANCEL, "")).toBe("");
});
