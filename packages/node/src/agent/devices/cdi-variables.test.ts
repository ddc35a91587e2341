import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { cdiVariables } from "./cdi-variables.ts";

describe("cdiVariables()", () => {
  let root: string;
  let folders: readonly string[];
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), "sagong-cdi-"));
    folders = ["etc", "run", "none"].map((name) => join(root, name));
    for (const folder of folders.slice(0, 2)) mkdirSync(folder);
    writeFileSync(
      join(root, "etc", "a.yaml"),
      "kind: a.com/gpu\ncontainerEdits: {env: [ALL=1]}\ndevices: [{name: x, containerEdits: {env: [X=old]}}, {name: b, containerEdits: {env: [Y=a=b]}}]\n",
    );
    writeFileSync(
      join(root, "run", "a.json"),
      JSON.stringify({
        kind: "a.com/gpu",
        devices: [{ name: "x", containerEdits: { env: ["X=new"] } }],
      }),
    );
  });
  afterEach(() => rmSync(root, { recursive: true }));

  it("returns the variables of devices and their specs, and a later folder overrides an earlier one", () => {
    expect(cdiVariables(["a.com/gpu=x", "a.com/gpu=b"], folders)).toEqual({
      ALL: "1",
      X: "new",
      Y: "a=b",
    });
    expect(cdiVariables(["a.com/gpu=x"], folders)).toEqual({ X: "new" });
    expect(cdiVariables([], folders)).toEqual({});
  });

  it("reports unknown devices and unreadable files", () => {
    expect(() => cdiVariables(["a.com/gpu=z"], folders)).toThrow(
      "CDI device injection failed: unresolvable CDI devices a.com/gpu=z",
    );
    writeFileSync(join(root, "run", "b.json"), "{");
    expect(() => cdiVariables(["a.com/gpu=x"], folders)).toThrow(
      `cannot read ${root}/run/b.json: `,
    );
  });
});
