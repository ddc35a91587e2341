import { describe, expect, it } from "vitest";
import { ANONYMOUS_VOLUMES } from "../annotations/index.ts";
import { anonymousVolumesFolder } from "./anonymous-volumes.ts";

const container = { name: "db", volumeMounts: [{ name: "mounted", mountPath: "/data" }] };
const volumes = [
  { name: "kept", hostPath: { path: "/kept" } },
  { name: "mounted", hostPath: { path: "/mounted" } },
  { name: "scratch", emptyDir: {} },
];
const folderFor = (name: string, labels = {}): string | undefined => {
  const metadata = { labels, annotations: { [ANONYMOUS_VOLUMES]: name } };
  return anonymousVolumesFolder(
    { metadata, spec: { containers: [container], volumes } },
    container,
  );
};

describe("anonymousVolumesFolder()", () => {
  it("returns the path of the named volume", () => {
    expect(folderFor("kept")).toBe("/kept");
  });

  it.each([
    ["0", "/kept"],
    ["1", "/kept/1"],
    ["..", "/kept"],
  ])("gives the replica %s the folder %s", (index, folder) => {
    expect(folderFor("kept", { "apps.kubernetes.io/pod-index": index })).toBe(folder);
  });

  it.each(["mounted", "scratch", "missing"])("refuses the volume %s", (name) => {
    expect(() => folderFor(name)).toThrow(`"${name}" is invalid, expected a hostPath volume`);
  });
});
