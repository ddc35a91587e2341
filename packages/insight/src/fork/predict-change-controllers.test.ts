import {
  CONFIG_MAPS,
  CRON_JOBS,
  HORIZONTAL_POD_AUTOSCALERS,
  INGRESS_CLASSES,
  INGRESSES,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
  SERVICES,
  STORAGE_CLASSES,
  DEPLOYMENTS,
  JOBS,
  type KubeObject,
} from "@sagong/api";
import { describe, expect, it } from "vitest";
import { put, recreate, remove } from "./changes.ts";
import { drain } from "./drain.ts";
import { isComplete } from "./predict-change.ts";
import {
  place,
  deployment,
  withWaitingReason,
  clusterWith,
  outcomeOf,
  objectOf,
  service,
  settings,
  CONTAINERS,
  USES_SETTINGS,
  namesOf,
} from "./testing/small-cluster.ts";

describe("predictChange() with all controllers", () => {
  it("names the service and the ingress that a typo in a selector breaks", async () => {
    const defaultBackend = { service: { name: "web", port: { number: 80 } } };
    const cluster = await clusterWith(
      [DEPLOYMENTS, deployment(1)],
      [SERVICES, service("web")],
      [
        INGRESS_CLASSES,
        { metadata: { name: "own" }, spec: { controller: "example.com/own" } } as KubeObject,
      ],
      [INGRESSES, objectOf("web", { spec: { ingressClassName: "own", defaultBackend } })],
    );
    const { breaks, repairs } = await outcomeOf(cluster, put(SERVICES, service("wbe")));
    expect(namesOf(breaks)).toEqual(["service/web", "ingress/web"]);
    expect(breaks[0]?.text).toBe("selects app=wbe, but no pod has that");
    expect(repairs).toEqual([]);
  });

  it("deletes the pods of a deleted deployment, which breaks its service", async () => {
    const cluster = await clusterWith([DEPLOYMENTS, deployment(1)], [SERVICES, service("web")]);
    const { workloads, breaks } = await outcomeOf(cluster, remove(DEPLOYMENTS, place));
    expect(workloads).toMatchObject([{ pods: { before: 1, after: 0 } }]);
    expect(namesOf(breaks)).toEqual(["service/web"]);
  });

  it("restarts pods on a change of their settings, and names the key that they then lack", async () => {
    const annotations = { "sagong.dev/restart-on-change": "true" };
    const web = { ...deployment(1, USES_SETTINGS), metadata: { ...place, annotations } };
    const cluster = await clusterWith([CONFIG_MAPS, settings({ a: "1" })], [DEPLOYMENTS, web]);
    const { waiting, breaks } = await outcomeOf(cluster, put(CONFIG_MAPS, settings({ b: "1" })));
    expect(waiting[0]?.text).toBe("needs the key a of configmap/settings, which has only b");
    expect(namesOf(breaks)).toEqual(["deployment/web"]);
  });

  it("names the workload whose running pods use a removed key", async () => {
    const cluster = await clusterWith(
      [CONFIG_MAPS, settings({ a: "1" })],
      [DEPLOYMENTS, deployment(1, USES_SETTINGS)],
    );
    const { workloads, breaks } = await outcomeOf(cluster, put(CONFIG_MAPS, settings({ b: "1" })));
    expect(workloads).toEqual([]);
    expect(namesOf(breaks)).toEqual(["deployment/web"]);
    expect(JSON.stringify(breaks)).toContain("the key a of configmap/settings");
  });

  it("guesses that a service breaks if new pods declare another port", async () => {
    const at = (containerPort: number): KubeObject =>
      deployment(1, { spec: { containers: [{ ...CONTAINERS[0], ports: [{ containerPort }] }] } });
    const cluster = await clusterWith([DEPLOYMENTS, at(80)], [SERVICES, service("web")]);
    const { breaks } = await outcomeOf(cluster, put(DEPLOYMENTS, at(90)));
    expect(breaks).toMatchObject([{ about: "service/web", isGuess: true }]);
  });

  it("starts the pods that have waited for a config map, and reports the repair", async () => {
    const cluster = await clusterWith([DEPLOYMENTS, deployment(1, USES_SETTINGS)]);
    const objects = cluster.objects.map(({ resource, items }) => ({
      resource,
      items:
        resource.kind === "Pod"
          ? items.map((pod) => withWaitingReason(pod, "ContainerCreating"))
          : items,
    }));
    const outcome = await outcomeOf(
      { ...cluster, objects },
      put(CONFIG_MAPS, settings({ a: "1" })),
    );
    expect(outcome.workloads).toMatchObject([{ ready: { before: 0, after: 1 } }]);
    expect(namesOf(outcome.repairs)).toEqual(["deployment/web"]);
  });

  it("completes a plain job for which pods wait, also when the job is created again", async () => {
    const job = (image: string): KubeObject =>
      objectOf("setup", {
        spec: {
          template: { spec: { containers: [{ name: "main", image }], restartPolicy: "Never" } },
        },
      });
    const metadata = { ...place, annotations: { "sagong.dev/wait-for": "setup=complete" } };
    const outcome = await outcomeOf(
      await clusterWith([JOBS, job("none:1")]),
      recreate(JOBS, job("none:2")),
      put(PODS, { metadata, spec: { containers: CONTAINERS } } as KubeObject),
    );
    expect(outcome.workloads).toMatchObject([
      { about: "job/setup", completed: 1 },
      { ready: { after: 1 } },
    ]);
    expect(isComplete(outcome)).toBe(true);
  });

  it("binds a claim to a new folder on the pod's node", async () => {
    const spec = { volumes: [{ name: "v", persistentVolumeClaim: { claimName: "data" } }] };
    const claim = {
      storageClassName: "local",
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: "1Mi" } },
    };
    const cluster = await clusterWith(
      [
        STORAGE_CLASSES,
        { metadata: { name: "local" }, provisioner: "sagong.dev/local" } as KubeObject,
      ],
      [PERSISTENT_VOLUME_CLAIMS, objectOf("data", { spec: claim })],
      [DEPLOYMENTS, deployment(1, { spec })],
    );
    const claims = cluster.objects.find(
      ({ resource }) => resource.kind === "PersistentVolumeClaim",
    );
    expect(claims?.items).toMatchObject([{ status: { phase: "Bound" } }]);
  });

  it("keeps an autoscaler's bounds, but runs no future cron job", async () => {
    const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
    const jobTemplate = {
      spec: { template: { spec: { containers: CONTAINERS, restartPolicy: "Never" } } },
    };
    const { workloads, breaks, isAtRest, unpredicted } = await outcomeOf(
      await clusterWith([DEPLOYMENTS, deployment(1)]),
      put(
        HORIZONTAL_POD_AUTOSCALERS,
        objectOf("web", { spec: { scaleTargetRef, minReplicas: 2, maxReplicas: 3 } }),
      ),
      put(CRON_JOBS, objectOf("often", { spec: { schedule: "* * * * *", jobTemplate } })),
    );
    expect(workloads).toMatchObject([{ about: "deployment/web", ready: { after: 2 } }]);
    expect({ breaks, isAtRest }).toEqual({ breaks: [], isAtRest: true });
    expect(unpredicted).toEqual(["how horizontalpodautoscaler/web reacts to load"]);
  });

  it("says that kubectl refuses to drain a node with a pod without a controller", async () => {
    const pod = objectOf("solo", { spec: { containers: CONTAINERS, nodeName: "a" } });
    const { blocked, workloads } = await outcomeOf(await clusterWith([PODS, pod]), drain("a"));
    expect(blocked).toMatchObject([
      {
        about: "pod/solo",
        help: ["to accept the loss: kubectl drain a --ignore-daemonsets --force"],
      },
    ]);
    expect(workloads).toMatchObject([{ pods: { before: 1, after: 0 } }]);
  });
});
