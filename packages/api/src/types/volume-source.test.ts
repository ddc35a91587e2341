import { containerErrors, podErrors } from "@sagong/fixtures/pod-errors";
import { describe, expect, it } from "vitest";

const MODE = "must be a number between 0 and 0777 (octal), both inclusive";
const from = (name: string, path: string) => ({
  configMap: { name, items: [{ key: "k", path }] },
});

describe("a volume is refused", () => {
  it.each([
    [
      { emptyDir: {}, configMap: { name: "a" } },
      ".configMap: Forbidden: may not specify more than 1 volume type",
    ],
    [{ configMap: {} }, ".configMap.name: Required value"],
    [
      { configMap: { name: "a", defaultMode: 512 } },
      `.configMap.defaultMode: Invalid value: 512: ${MODE}`,
    ],
    [
      { configMap: { name: "a", items: [{ path: "x" }] } },
      ".configMap.items[0].key: Required value",
    ],
    [from("a", "../x"), `.configMap.items[0].path: Invalid value: "../x": must not contain '..'`],
    [from("a", "/x"), '.configMap.items[0].path: Invalid value: "/x": must be a relative path'],
    [{ image: {} }, ".image.reference: Required value"],
    [{ secret: {} }, ".secret.secretName: Required value"],
    [{ hostPath: { path: "" } }, ".hostPath.path: Required value"],
    [
      { hostPath: { path: "/a/../b" } },
      `.hostPath.path: Invalid value: "/a/../b": must not contain '..'`,
    ],
    [
      { hostPath: { path: "/a", type: "Foo" } },
      '.hostPath.type: Unsupported value: "Foo": supported values: "", "BlockDevice", "CharDevice", "Directory", "DirectoryOrCreate", "File", "FileOrCreate", "Socket"',
    ],
    [
      { emptyDir: { sizeLimit: "-1" } },
      ".emptyDir.sizeLimit: Forbidden: SizeLimit field must be a valid resource quantity",
    ],
    [
      { nfs: { server: "s", path: "x" } },
      '.nfs.path: Invalid value: "x": must be an absolute path',
    ],
    [{ persistentVolumeClaim: {} }, ".persistentVolumeClaim.claimName: Required value"],
    [
      { downwardAPI: { items: [{ path: "x" }] } },
      ".downwardAPI: Required value: one of fieldRef and resourceFieldRef is required",
    ],
    [
      { downwardAPI: { items: [{ path: "x", fieldRef: { fieldPath: "spec.nodeName" } }] } },
      '.downwardAPI.fieldRef.fieldPath: Unsupported value: "spec.nodeName": supported values: "metadata.annotations", "metadata.labels", "metadata.name", "metadata.namespace", "metadata.uid"',
    ],
    [
      { projected: { sources: [{ configMap: { name: "a" }, secret: { name: "b" } }] } },
      ".projected.sources[0]: Forbidden: may not specify more than 1 volume type per source",
    ],
    [
      { projected: { sources: [from("a", "p"), from("b", "p")] } },
      '.projected: Invalid value: "b": conflicting duplicate paths',
    ],
  ])("%j", (source, why) => {
    expect(podErrors({ volumes: [{ name: "v", ...source }] })).toEqual([`spec.volumes[0]${why}`]);
  });
});

describe("a mount is refused", () => {
  const propagation = (mountPropagation: string) => ({ mountPath: "/x", mountPropagation });

  it.each([
    [{ name: "w", mountPath: "/x" }, 'volumeMounts[0].name: Not found: "w"'],
    [{}, "volumeMounts[0].mountPath: Required value"],
    [
      { mountPath: "/x", subPath: "/x" },
      'volumeMounts.subPath: Invalid value: "/x": must be a relative path',
    ],
    [
      { mountPath: "/x", subPath: "../x" },
      `volumeMounts.subPath: Invalid value: "../x": must not contain '..'`,
    ],
    [
      { mountPath: "/x", subPath: "x", subPathExpr: "y" },
      'volumeMounts[0].subPathExpr: Invalid value: "y": subPathExpr and subPath are mutually exclusive',
    ],
    [
      propagation("Foo"),
      'volumeMounts.mountPropagation: Unsupported value: "Foo": supported values: "Bidirectional", "HostToContainer", "None"',
    ],
    [
      propagation("Bidirectional"),
      "volumeMounts.mountPropagation: Forbidden: Bidirectional mount propagation is available only to privileged containers",
    ],
  ])("%j", (mount, why) => {
    const volumes = [{ name: "v", emptyDir: {} }];
    expect(containerErrors({ volumeMounts: [{ name: "v", ...mount }] }, { volumes })).toEqual([
      why,
    ]);
  });

  it("if its volume is invalid, and a volume device is refused if it has no claim", () => {
    const volumes = [{ name: "v", configMap: {} }];
    const volumeMounts = [{ name: "v", mountPath: "/x" }];
    expect(containerErrors({ volumeMounts }, { volumes })).toEqual([
      "spec.volumes[0].configMap.name: Required value",
      'volumeMounts[0].name: Not found: "v"',
    ]);
    expect(containerErrors({ volumeDevices: [{ name: "x", devicePath: "/dev/x" }] })).toEqual([
      'volumeDevices[0].name: Not found: "x"',
    ]);
  });
});
