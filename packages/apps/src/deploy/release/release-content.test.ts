import type { KubeObject } from "@sagong/api";
import { describe, expect, it } from "vitest";
import { testObject, testWorkload } from "../../testing/released-app.ts";
import { describeChanges, NO_CONTENT, secretValues } from "./describe-changes.ts";
import { withInstalledHooks } from "./release-content.ts";

function secret(name: string, password: string, hook: string = "pre-install"): KubeObject {
  const metadata = { name, annotations: { "helm.sh/hook": hook } };
  return testObject("Secret", name, { metadata, data: { password: btoa(password) } });
}

describe("withInstalledHooks()", () => {
  it("keeps the password that a chart generates only for the installation", () => {
    const chart = (password: string) =>
      [secret("once", password), secret("always", password, "pre-install,pre-upgrade")] as const;
    const [first, second] = [chart("first"), chart("second")];
    expect(withInstalledHooks(second, first)).toEqual([first[0], second[1]]);
    expect(withInstalledHooks(second, [])).toEqual(second);
  });
});

describe("secretValues()", () => {
  it("lists a value before the values that are part of it", () => {
    const values = secretValues([secret("user", "shop"), secret("login", "shop-x7k2")]);
    expect(values).toEqual(["shop-x7k2", "shop"]);
  });
});

describe("describeChanges()", () => {
  it("does not promise to keep the claims that a StatefulSet deletes", () => {
    const spec = {
      volumeClaimTemplates: [{ metadata: { name: "data" } }],
      persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" },
    };
    const set = { ...testWorkload("StatefulSet", "db", { image: "db" }), spec };
    expect(describeChanges({ ...NO_CONTENT, objects: [set] }, NO_CONTENT).at(-1)).toEqual({
      sign: "-",
      title: "volume data-db-0",
      details: [expect.stringContaining("is deleted with its data")],
    });
  });
});
