// @ts-check
/**
 * The everyday work of a small team on a cluster: rollouts, scaling, settings, jobs, short-lived
 * namespaces, custom resources, watches, reads and backups. Each action has its own interval.
 */
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { readArchive } from "../../../packages/orchestrator/src/backup/backup-archive.ts";
import { backupsOf } from "../../../packages/orchestrator/src/layout/backup-schedule.ts";
import { addressOf, DATA, WAIT_MS, waitUntil } from "./cluster.mjs";
import { fetchText, podSpec, rollOut, webApp } from "./workloads.mjs";

/** @typedef {import("../../../packages/orchestrator/src/client/index.ts").ClusterClient} ClusterClient */

export const BACKUP_FLAGS = [
  `--backup-dir=${DATA}/backups`,
  "--backup-every=1m",
  "--backup-keep=2",
];

const SECOND_MS = 1_000;
const READY = { timeoutMs: WAIT_MS };
const LARGE_SETTINGS_BYTES = 200_000;
const SMALL_SETTINGS_BYTES = 1_000;
const REPLICAS_MAX = 4;
const WIDGET = { apiVersion: "soak.example.com/v1", kind: "Widget", plural: "widgets" };

/** A job that needs DNS and a service. @param {string} name */
const job = (name) => ({
  apiVersion: "batch/v1",
  kind: "Job",
  metadata: { name },
  spec: {
    ttlSecondsAfterFinished: 30,
    template: {
      spec: {
        ...podSpec(
          "until timeout 5 wget -qO- http://web.default.svc.cluster.local; do sleep 1; done",
        ),
        restartPolicy: "Never",
      },
    },
  },
});

const SETUP = [
  ...webApp("web", 2),
  { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings" } },
  { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "large-settings" } },
  {
    apiVersion: "batch/v1",
    kind: "CronJob",
    metadata: { name: "report" },
    spec: { schedule: "* * * * *", jobTemplate: { spec: job("report").spec } },
  },
  {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "widgets.soak.example.com" },
    spec: {
      group: "soak.example.com",
      scope: "Namespaced",
      names: { plural: "widgets", singular: "widget", kind: "Widget" },
      versions: [
        {
          name: "v1",
          served: true,
          storage: true,
          schema: {
            openAPIV3Schema: {
              type: "object",
              properties: { spec: { type: "object", properties: { size: { type: "integer" } } } },
            },
          },
        },
      ],
    },
  },
];

/**
 * Actions by name: their interval, and what they do in their nth round.
 * @type {Readonly<Record<string, { everyMs: number, act: (cluster: ClusterClient, n: number) => Promise<unknown> }>>}
 */
const ACTIONS = {
  scale: {
    everyMs: 25 * SECOND_MS,
    act: (cluster, n) =>
      cluster.deployments.patch("web", { spec: { replicas: 1 + (n % REPLICAS_MAX) } }),
  },
  settings: {
    everyMs: SECOND_MS,
    act: (cluster, n) =>
      cluster.configMaps.patch("settings", { data: { text: text(n, SMALL_SETTINGS_BYTES) } }),
  },
  "large settings": {
    everyMs: 20 * SECOND_MS,
    act: (cluster, n) =>
      cluster.configMaps.patch("large-settings", { data: { text: text(n, LARGE_SETTINGS_BYTES) } }),
  },
  job: {
    everyMs: 30 * SECOND_MS,
    act: async (cluster, n) => {
      await cluster.apply(job(`import-${n}`));
      await cluster.ready(`job/import-${n}`, READY);
    },
  },
  namespace: {
    everyMs: 60 * SECOND_MS,
    act: async (cluster, n) => {
      const namespace = `preview-${n}`;
      await cluster.namespaces.create({ metadata: { name: namespace, labels: { preview: "" } } });
      await cluster.apply(webApp("app", 1), { namespace });
      await cluster.ready("deployment/app", { namespace, ...READY });
      // A fault may have interrupted an earlier round.
      for (const { metadata } of await cluster.namespaces.list({ labelSelector: "preview" }))
        if (!metadata.deletionTimestamp) await cluster.namespaces.delete(metadata.name ?? "");
    },
  },
  "custom resource": {
    everyMs: 5 * SECOND_MS,
    act: async (cluster, n) => {
      const name = `widget-${n % 20}`;
      const { apiVersion, kind } = WIDGET;
      await cluster.apply({ apiVersion, kind, metadata: { name }, spec: { size: n } });
    },
  },
  informer: {
    everyMs: 15 * SECOND_MS,
    act: async (cluster) => {
      const pods = await cluster.pods.informer();
      await new Promise((resolve) => setTimeout(resolve, 5 * SECOND_MS));
      await pods.close();
    },
  },
  read: {
    everyMs: 10 * SECOND_MS,
    act: (cluster) =>
      Promise.all([cluster.pods.list(), cluster.events.list(), cluster.deployments.get("web")]),
  },
  logs: { everyMs: 10 * SECOND_MS, act: (cluster) => cluster.logs("daemonset/holder") },
  ingress: { everyMs: SECOND_MS, act: () => fetchText(`http://${addressOf("a")}:10080/`) },
};

/**
 * @param {import("./cluster.mjs").Cluster} cluster
 * @param {import("./action-loops.mjs").ActionLoops} loops
 */
export async function startChurn(cluster, loops) {
  await cluster.client().apply(SETUP);
  for (const [name, { everyMs, act }] of Object.entries(ACTIONS))
    loops.start(name, everyMs, (round) => act(cluster.client(), round));
  loops.start("rollout", 60 * SECOND_MS, () => rollOut(cluster, "web"));
  loops.start("backup", 60 * SECOND_MS, () => readNextBackup(`${cluster.dataDir("a")}/backups`));
}

/** @param {string} folder */
async function readNextBackup(folder) {
  const sinceMs = Date.now();
  const { name } = await waitUntil("a scheduled backup", async () => {
    const [newest] = backupsOf("a", readdirSync(folder));
    assert(newest && newest.atMs > sinceMs, `${folder} has no new backup`);
    return newest;
  });
  await readArchive(`${folder}/${name}`);
}

/** Text that differs in each round. @param {number} n @param {number} bytes */
function text(n, bytes) {
  return `${n} `.repeat(Math.ceil(bytes / `${n} `.length)).slice(0, bytes);
}
