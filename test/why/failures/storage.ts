/** Claims that are not bound, not writable, or not deleted. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { type Failure, MISSING } from "../support/failure.ts";
import { claim, deployment, object, SERVE, service, shell } from "../support/manifests.ts";
import type { Site } from "../support/site.ts";
import { crashes, isUnschedulable, shows } from "../support/symptoms.ts";

const CLAIM = ["v1", "PersistentVolumeClaim"] as const;
const VOLUMES = { kind: "PersistentVolume", plural: "persistentvolumes", namespaced: false };
const MOUNT = { volumeMounts: [{ name: "data", mountPath: "/data" }] };
const VOLUME = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };

/** A disk of node-1 that belongs to root. Its class has the name of the namespace. */
function createDisk({ folder, namespace }: Site, name: string): object {
  const path = join(folder, name);
  mkdirSync(path, { mode: 0o755 });
  const matchExpressions = [{ key: "kubernetes.io/hostname", operator: "In", values: ["node-1"] }];
  return object("v1", "PersistentVolume", name, {
    spec: {
      storageClassName: namespace,
      capacity: { storage: "1Gi" },
      accessModes: ["ReadWriteOnce"],
      persistentVolumeReclaimPolicy: "Retain",
      local: { path },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
  });
}

const deleteClaim = (site: Site): Promise<void> =>
  site.kind(...CLAIM).delete("data", { namespace: site.namespace });

export const STORAGE_FAILURES: readonly Failure[] = [
  {
    name: "copied-chart",
    title: "the storage class is that of another cluster",
    source: "https://infrarunbook.com/article/kubernetes-persistentvolume-not-binding",
    plant: (site) => {
      const volumeClaimTemplates = [claim("data", { storageClassName: site.pick("gp2", "local") })];
      const spec = { serviceName: "db", volumeClaimTemplates };
      return site.apply(
        service("db", { clusterIP: "None" }),
        deployment("db", { container: MOUNT, spec }, "StatefulSet"),
      );
    },
    symptom: isUnschedulable,
    subject: "statefulset/db",
    cause: [/\bgp2\b/, MISSING],
  },
  {
    name: "reinstall",
    title: "the volume still belongs to a deleted claim",
    source: "https://kubernetes.io/docs/concepts/storage/persistent-volumes/#retain",
    plant: async (site) => {
      const data = claim("data", { storageClassName: site.namespace });
      const isIn = (phase: string) => (): Promise<boolean> =>
        site.client
          .resource({ apiVersion: "v1", ...VOLUMES })
          .get("disk-a")
          .then((volume) => JSON.stringify(volume).includes(`"phase":"${phase}"`));
      await site.apply(createDisk(site, "disk-a"), data);
      await site.until("the volume is bound", isIn("Bound"));
      if (!site.isHealthy) {
        await deleteClaim(site);
        await site.until("the volume is released", isIn("Released"));
      }
      await site.apply(data, deployment("db", { container: MOUNT, pod: VOLUME }));
    },
    symptom: isUnschedulable,
    subject: "deployment/db",
    cause: [/disk-a/, /released|claimRef|deleted|earlier claim/i],
  },
  {
    name: "owner",
    title: "the pod's user may not write to its volume",
    source: "https://kubernetes.io/docs/tasks/configure-pod-container/security-context/",
    plant: (site) => {
      const securityContext = { runAsUser: 1001, ...site.pick({}, { fsGroup: 1001 }) };
      return site.apply(
        createDisk(site, "disk-b"),
        claim("data", { storageClassName: site.namespace }),
        deployment("db", {
          container: { ...MOUNT, ...shell(`mkdir -p /data/db && ${SERVE}`) },
          pod: { ...VOLUME, securityContext },
        }),
      );
    },
    symptom: crashes("db"),
    subject: "deployment/db",
    cause: [/fsGroup|\b1001\b/, /\/data|volume/],
    advice: /fsGroup/,
  },
  {
    name: "clean-up",
    title: "a claim is not deleted, because a pod still uses it",
    source:
      "https://kubernetes.io/docs/concepts/storage/persistent-volumes/#storage-object-in-use-protection",
    isGreen: true,
    plant: async (site) => {
      await site.start(claim("data"), deployment("backup", { container: MOUNT, pod: VOLUME }));
      if (!site.isHealthy) await deleteClaim(site);
    },
    symptom: shows([...CLAIM, "data"], /deletionTimestamp/),
    subject: "persistentvolumeclaim/data",
    cause: [/backup-\w+/],
  },
];
