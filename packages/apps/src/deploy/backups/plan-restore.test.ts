import type { Stored } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import { localVolume } from "@sagong/api/types";
import { expect, it } from "vitest";
import { type AppState, chooseVolumes } from "./app-volumes.ts";
import { chooseSnapshot, placeVolumes, refuseOpenPorts, restoreWarnings } from "./plan-restore.ts";

const meta = (name: string) => ({ name, uid: `uid-${name}`, resourceVersion: "1" });
const node = (name: string, spec: Node["spec"] = {}): Stored<Node> => ({
  metadata: meta(name),
  spec,
});

/** The pod db has two claims on node a, and the pod web has one on node c. */
function appOn(liveNodes: AppState["liveNodes"]): AppState {
  const homes = Object.entries({ "data-db-0": "a", "logs-db-0": "a", "uploads-web-0": "c" });
  const claims = homes.map(([name]) => ({
    metadata: meta(name),
    spec: { volumeName: `pvc-${name}` },
  }));
  const volumes = homes.map(([claimName, nodeName]) => {
    const [name, claim] = [`pvc-${claimName}`, { metadata: meta(claimName) }];
    const volume = localVolume({ name, path: "/x", nodeName, claim, reclaimPolicy: "Delete" });
    return { ...volume, metadata: { ...volume.metadata, ...meta(name) } };
  });
  const pod = (name: string, names: readonly string[], hooks: object) => ({
    metadata: { ...meta(name), annotations: { "sagong.dev/backup": "keys", ...hooks } },
    spec: {
      containers: [{ name, volumeMounts: names.map((one) => ({ name: one, mountPath: one })) }],
      volumes: names.map((one) => ({
        name: one,
        persistentVolumeClaim: { claimName: `${one}-${name}` },
      })),
    },
  });
  const pods = [
    pod("db-0", ["data", "logs"], { "sagong.dev/backup-restore": "psql" }),
    pod("web-0", ["uploads"], {}),
  ];
  return { namespace: "shop", pods, claims, volumes, liveNodes };
}

function targets(app: AppState, names: readonly string[], server?: string): readonly string[] {
  return placeVolumes(app, chooseVolumes(app, names), server).map(({ target }) => target);
}

it("placeVolumes() moves only the volumes of a lost server, to a node that accepts their pod", () => {
  const tainted = node("t", { taints: [{ key: "gpu", effect: "NoSchedule" }] });
  const app = appOn([tainted, node("u", { unschedulable: true }), node("b"), node("c")]);
  expect(targets(app, [])).toEqual(["b", "b", "c"]);
  expect(targets(app, ["uploads"], "b")).toEqual(["b"]);
  expect(() => targets(app, ["uploads"], "t")).toThrow("may not run on t");
  expect(() => targets(app, ["uploads"], "a")).toThrow(
    "--server is a, expected a node that answers",
  );
});

it("placeVolumes() does not separate the volumes of one pod", () => {
  const app = appOn([node("a"), node("b")]);
  expect(targets(app, ["data"])).toEqual(["a"]);
  expect(() => targets(app, ["data"], "b")).toThrow("same server as logs-db-0, which is on a");
});

it("placeVolumes() continues a restore that has deleted the PersistentVolumes", () => {
  expect(targets({ ...appOn([node("b")]), volumes: [] }, [])).toEqual(["b", "b", "b"]);
});

it("placeVolumes() refuses a claim that only names the volume of another claim", () => {
  const app = appOn([node("a")]);
  const claims = app.claims.map((claim) => ({
    ...claim,
    metadata: { ...claim.metadata, uid: "other" },
    status: { phase: "Pending" },
  }));
  expect(() => targets({ ...app, claims }, [])).toThrow("data-db-0 has no volume yet");
  expect(() => targets({ ...app, claims, volumes: [] }, [])).toThrow("has no volume yet");
});

it("chooseVolumes() names the volumes if one is unknown", () => {
  expect(() => chooseVolumes(appOn([]), ["dta"])).toThrow("expected one of data-db-0, logs-db-0");
});

it("refuseOpenPorts() refuses a dump for a pod that clients reach without a Service", () => {
  const check = (part: "dump" | "files", hostPort?: number, hostNetwork?: boolean) => () => {
    const containers = [{ name: "db", ports: [{ containerPort: 5432, hostPort }] }];
    const pod = { metadata: {}, spec: { containers, hostNetwork } };
    refuseOpenPorts([{ claimName: "data", part, pod }], "Close it");
  };
  expect(check("dump", 5433)).toThrow(/host port 5433 .* data loads. Close it/);
  expect(check("dump", undefined, true)).toThrow("host network");
  expect(check("dump")).not.toThrow();
  expect(check("files", 5433)).not.toThrow();
});

it("chooseSnapshot() prefers the claim's own last backup, and its dump", () => {
  const app = appOn([node("a")]);
  const [data] = placeVolumes(app, chooseVolumes(app, ["data"]), undefined);
  if (!data) throw new Error("no volume");
  const common = { atMs: 0, node: "a", hasDump: true, folder: "pvc-1" };
  const own = ["1", "2"].map((id) => ({ ...common, id, claimUid: "uid-data-db-0" }));
  const foreign = { ...common, id: "3", claimUid: "other" };
  const all = [...own, foreign];
  expect(chooseSnapshot(data, all, {})).toMatchObject({ snapshot: { id: "2" }, part: "dump" });
  expect(chooseSnapshot(data, [foreign], {}).snapshot).toBe(foreign);
  const chosen = chooseSnapshot(data, all, { from: "1", files: true });
  expect(chosen).toMatchObject({ snapshot: { id: "1" }, part: "files" });
  expect(restoreWarnings(app, [chooseSnapshot(data, all, {})])).toEqual([
    expect.stringContaining("sagong backup restore data-db-0 --from 3"),
    "Pod db-0 is deleted, and no controller creates it again.",
  ]);
  expect(restoreWarnings(app, [chooseSnapshot(data, [foreign], {})])[0]).toContain(
    "Backup 3 of data-db-0 comes from an earlier claim or another cluster",
  );
  expect(() => chooseSnapshot(data, [], {})).toThrow("a finds no backup of data-db-0");
});

it("restoreWarnings() says when backups may be from different moments", () => {
  const app = appOn([node("a"), node("c")]);
  const warn = (names: readonly string[], stepMs: number) => {
    const restores = placeVolumes(app, chooseVolumes(app, names), undefined).map((volume, at) => {
      const snapshot = { id: "1", atMs: at * stepMs, node: "a", hasDump: false, folder: "" };
      return chooseSnapshot(volume, [{ ...snapshot, claimUid: volume.claim.metadata.uid }], {});
    });
    return restoreWarnings(app, restores).filter((line) => line.includes("different moments"));
  };
  expect(warn(["data", "logs"], 1_000)).toEqual([]);
  expect(warn(["data", "logs"], 86_400_000)).toEqual([expect.stringContaining("24h apart")]);
  expect(warn(["data", "uploads"], 0)).toHaveLength(1);
});
