/** Other projects in the cluster. Each function writes the files of one, and returns its folder. */
import { writeFileSync } from "node:fs";
import { STAGING_KEY, type World } from "./world.ts";

/** Another repository, whose folder has the name of the project. */
export function writeNamesake(world: World): string {
  const folder = world.checkout(`elsewhere/${world.project}`);
  const environment = { SERVICE: "stranger", KEY: "" };
  const stranger = { image: world.parts.image, command: ["report", "app"], environment };
  writeFileSync(`${folder}/compose.yaml`, JSON.stringify({ services: { stranger } }));
  return folder;
}

/** A Deployment without a strategy, which writes to a claim. Each `version` replaces its pod. */
export function writeManifests(world: World, version: string): string {
  const folder = world.checkout(`${world.project}-manifests`);
  const metadata = { name: "writer" };
  const labels = { app: "writer" };
  const container = {
    name: "writer",
    image: world.parts.image,
    command: ["report", "app"],
    env: [
      { name: "SERVICE", value: `writer-${version}` },
      { name: "KEY", value: STAGING_KEY },
    ],
    volumeMounts: [{ name: "data", mountPath: world.parts.dataPath }],
  };
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "writer" } }];
  const template = { metadata: { labels }, spec: { containers: [container], volumes } };
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const workload = { selector: { matchLabels: labels }, template };
  const items = [
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec: claim },
    { apiVersion: "apps/v1", kind: "Deployment", metadata, spec: workload },
  ];
  writeFileSync(`${folder}/app.json`, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  return folder;
}
