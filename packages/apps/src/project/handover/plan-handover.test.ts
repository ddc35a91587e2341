import type { KubeObject } from "@sagong/api";
import { expect, it } from "vitest";
import { ONE_OFF_LABEL } from "../project-apps.ts";
import { type Handover, planHandover } from "./plan-handover.ts";

const CLAIM = { persistentVolumeClaim: { claimName: "data-db-0" } };
const folder = (path: string) => ({ volume: { hostPath: { path } } });

type Parts = Partial<Record<"volume" | "mount" | "metadata" | "spec", object>>;

function writer(kind: string, name: string, parts: Parts = {}): KubeObject {
  const pod = {
    containers: [{ name, volumeMounts: [{ name: "v", ...parts.mount }] }],
    volumes: [{ name: "v", ...(parts.volume ?? CLAIM) }],
  };
  const usual = { template: { spec: pod }, ...parts.spec };
  const object = {
    apiVersion: { Pod: "v1", Job: "batch/v1", CronJob: "batch/v1" }[kind] ?? "apps/v1",
    kind,
    metadata: { name, namespace: "shop", uid: name, labels: { by: "shop" }, ...parts.metadata },
    spec: { Pod: pod, CronJob: { jobTemplate: { spec: usual } } }[kind] ?? usual,
  };
  return object;
}

const NEW = writer("Deployment", "new");

/** Returns the step for each old writer. */
function plan(live: readonly KubeObject[], object = NEW, more: Partial<Handover> = {}) {
  const owner = { label: "by", value: "shop" };
  const next = [{ action: "create", object } as const];
  const handover = { wanted: [object], next, later: [], owner, awaitsRuns: true, ...more };
  return planHandover(handover, live).map(({ stop }) => stop ?? "wait");
}

it.each<[Parts, Parts, number]>([
  [folder("/srv/db"), folder("/srv//db/"), 1],
  [folder("/srv"), folder("/srv/db"), 1],
  [folder("/srv/db"), folder("/srv/db2"), 0],
  [{ mount: { subPath: "a" } }, {}, 1],
  [{ mount: { subPath: "a" } }, { mount: { subPath: "b" } }, 0],
  [{ mount: { readOnly: true } }, {}, 0],
  [{ volume: { emptyDir: {} } }, { volume: { emptyDir: {} } }, 0],
  [{ metadata: { namespace: "blog" } }, {}, 0],
  [{ metadata: { labels: { by: "blog" } } }, {}, 0],
])("planHandover() from %j to %j stops %i workloads", (old, next, count) => {
  expect(plan([writer("DaemonSet", "old", old)], writer("Pod", "new", next))).toHaveLength(count);
});

it("planHandover() keeps the claims of a StatefulSet that it scales down", () => {
  const spec = {
    volumeClaimTemplates: [{ metadata: { name: "data" } }],
    persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" },
  };
  const stopped = { replicas: 0, persistentVolumeClaimRetentionPolicy: { whenScaled: "Retain" } };
  expect(plan([writer("StatefulSet", "db", { spec, volume: {} })])).toMatchObject([
    { action: "update", object: { spec: stopped } },
  ]);
});

it("planHandover() lets runs finish before it stops a service, except in development", () => {
  const metadata = { labels: { [ONE_OFF_LABEL]: "shop" } };
  const live = [
    writer("StatefulSet", "db"),
    writer("Job", "migrate"),
    writer("CronJob", "nightly"),
    writer("Pod", "tool", { metadata }),
    writer("Pod", "new", { metadata }),
  ];
  expect(plan(live)).toMatchObject(["wait", { object: { spec: { suspend: true } } }, "wait"]);
  expect(plan(live, NEW, { awaitsRuns: false })).toMatchObject(
    ["update", "delete", "delete"].map((action) => ({ action })),
  );
});

it("planHandover() only waits for a pod whose workload is deleted or already changed", () => {
  const owner = { apiVersion: "apps/v1", kind: "StatefulSet", uid: "db", controller: true };
  const pod = writer("Pod", "db-0", { metadata: { labels: {}, ownerReferences: [owner] } });
  expect(plan([pod])).toEqual(["wait"]);
  const changed = writer("StatefulSet", "db", folder("/other"));
  expect(plan([changed, pod], NEW, { wanted: [NEW, changed] })).toEqual(["wait"]);
});
