import type { Workload } from "@sagong/compose";
import { describe, expect, it } from "vitest";
import { planAnonymousVolumes } from "./anonymous-volumes.ts";

const place = { dataDir: "/data", namespace: "shop" };
const scratch = (path: string, emptyDir: object) => ({
  path,
  storage: { kind: "direct", volume: { emptyDir } },
});
const plan = (ofImage: readonly string[] | undefined, more: object = {}) => {
  const workload = { name: "db", sourceName: "db", mounts: [], container: { image: "db" } };
  return planAnonymousVolumes({ ...workload, ...more } as unknown as Workload, ofImage, place);
};

describe("planAnonymousVolumes()", () => {
  it("gives a folder to a service that has or may have anonymous volumes", () => {
    const kept = { folder: "/data/volumes/_anonymous/shop/db" };
    expect(plan(["/db"])).toEqual(kept);
    expect(plan([], { mounts: [scratch("/db", {})] })).toEqual(kept);
    expect(plan(undefined)).toEqual(kept);
  });

  it("gives no folder to other services", () => {
    expect(plan([])).toEqual({});
    expect(plan(["/db/"], { mounts: [scratch("/db", { medium: "Memory" })] })).toEqual({});
  });

  it("warns about volumes that it cannot keep", () => {
    expect(plan(["/db"], { replicas: 2 })).toEqual({
      warning: expect.stringContaining("db has 2 replicas, so it loses the data in /db"),
    });
    const host = { container: { image: "host" }, mounts: [scratch("/db", {})] };
    expect(plan(undefined, host).warning).toContain("db runs as a process of this machine");
  });
});
