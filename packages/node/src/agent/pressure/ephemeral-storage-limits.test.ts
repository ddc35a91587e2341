import type { Pod, PodSpec } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import type { PodDisk } from "../stats/pod-disks.ts";
import { findExceededLimit, hasStorageLimit } from "./ephemeral-storage-limits.ts";

const MIB = 1024 * 1024;
const folders = (sizes: Record<string, number>) =>
  new Map(Object.entries(sizes).map(([name, mib]) => [name, { bytes: mib * MIB, inodes: 1 }]));
const disk = (volumes: Record<string, number>, logs: Record<string, number> = {}): PodDisk => ({
  volumes: folders(volumes),
  roots: folders({}),
  logs: folders(logs),
});

const podOf = (spec: Partial<PodSpec>): Pod => ({
  metadata: { name: "web" },
  spec: { containers: [{ name: "main" }], ...spec },
});
const containerWithStorageLimit = (name: string, storage: string) => ({
  name,
  resources: { limits: { "ephemeral-storage": storage } },
});

describe("findExceededLimit()", () => {
  const cache = podOf({ volumes: [{ name: "cache", emptyDir: { sizeLimit: "10Mi" } }] });

  it("reports an emptyDir over its sizeLimit", () => {
    expect(findExceededLimit(cache, disk({ cache: 10 }))).toBeUndefined();
    expect(findExceededLimit(cache, disk({ cache: 11 }))).toEqual({
      limit: "emptydirfs.limit",
      message: 'Usage of EmptyDir volume "cache" exceeds the limit "10Mi". ',
    });
  });

  it("counts disk volumes and logs against the pod's total limit, but ignores memory volumes", () => {
    const emptyDir = { medium: "Memory" };
    const volumes = [
      { name: "scratch", emptyDir: {} },
      { name: "ram", emptyDir },
    ];
    const pod = podOf({
      containers: [containerWithStorageLimit("a", "5Mi"), containerWithStorageLimit("b", "5Mi")],
      volumes,
    });
    expect(findExceededLimit(pod, disk({ scratch: 8, ram: 50 }, { a: 2 }))).toBeUndefined();
    expect(findExceededLimit(pod, disk({ scratch: 8 }, { a: 3 }))).toEqual({
      limit: "ephemeralpodfs.limit",
      message: "Pod ephemeral local storage usage exceeds the total limit of containers 10Mi. ",
    });
  });

  it("reports a sidecar over its own limit, but no init container that has ended", () => {
    const containers = [containerWithStorageLimit("main", "50Mi")];
    const init = containerWithStorageLimit("a", "5Mi");
    const limitOf = (one: object) =>
      findExceededLimit(
        podOf({ containers, initContainers: [{ ...init, ...one }] }),
        disk({}, { a: 6 }),
      )?.limit;
    expect(limitOf({ restartPolicy: "Always" })).toBe("ephemeralcontainerfs.limit");
    expect(limitOf({})).toBeUndefined();
  });

  it("reports a container over its own limit", () => {
    const pod = podOf({
      containers: [containerWithStorageLimit("a", "5Mi"), containerWithStorageLimit("b", "50Mi")],
    });
    expect(findExceededLimit(pod, disk({}, { a: 6, b: 1 }))).toEqual({
      limit: "ephemeralcontainerfs.limit",
      message: 'Container a exceeded its local ephemeral storage limit "5Mi". ',
    });
  });
});

describe("hasStorageLimit()", () => {
  it("is true if a limit is set", () => {
    expect(hasStorageLimit(podOf({ volumes: [{ name: "scratch", emptyDir: {} }] }))).toBe(false);
    expect(hasStorageLimit(podOf({ containers: [containerWithStorageLimit("a", "5Mi")] }))).toBe(
      true,
    );
    const volumes = [{ name: "cache", emptyDir: { sizeLimit: "1Mi" } }];
    expect(hasStorageLimit(podOf({ volumes }))).toBe(true);
  });
});
