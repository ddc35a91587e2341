import type { Workload } from "@sagong/compose";
import { describe, expect, it } from "vitest";
import { anonymousVolumesFolder } from "./anonymous-volumes.ts";

const place = { dataDir: "/data", namespace: "shop" };
const scratch = (path: string, emptyDir: object) => ({
  path,
  storage: { kind: "direct", volume: { emptyDir } },
});
const plan = (ofImage: readonly string[] | undefined, more: object = {}) => {
  const workload = { name: "db", sourceName: "db", mounts: [], container: { image: "db" } };
  return anonymousVolumesFolder({ ...workload, ...more } as unknown as Workload, ofImage, place);
};

describe("anonymousVolumesFolder()", () => {
  it("gives a folder to a service that has or may have anonymous volumes", () => {
    const kept = "/data/volumes/_anonymous/shop/db";
    expect(plan(["/db"])).toEqual(kept);
    expect(plan([], { mounts: [scratch("/db", {})] })).toEqual(kept);
    expect(plan(undefined)).toEqual(kept);
  });

  it("gives no folder to other services", () => {
    expect(plan([])).toBeUndefined();
    expect(plan(["/db/"], { mounts: [scratch("/db", { medium: "Memory" })] })).toBeUndefined();
  });

  it("gives a folder to replicas and to a host process", () => {
    expect(plan(["/db"], { replicas: 2 })).toBeDefined();
    const host = { container: { image: "host" } };
    expect(plan(undefined, host)).toBeUndefined();
    expect(plan(undefined, { ...host, mounts: [scratch("/db", {})] })).toBeDefined();
  });
});
