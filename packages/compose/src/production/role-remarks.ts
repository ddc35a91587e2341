/** Tells the user what a release and the loss of a server do to a service. Pure. */
import { OPTIONAL_PORT_WAIT_MS } from "@sagong/addons/annotations";
import { shortImageName } from "../addresses.ts";
import type { Remarks } from "../source/remarks.ts";
import type { Workload } from "../workload.ts";
import { isWritableData, type ServiceRole, type StopReason } from "./service-roles.ts";

const STOP_TEXTS: Readonly<Record<StopReason, string>> = {
  data: "writes to a volume, so a release that changes it stops it first: expect a short downtime",
  port: "cannot share its ports with a new copy, so a release that changes it stops it first: expect a short downtime",
  worker:
    "counts as a worker, so one copy runs and a release stops it first: if it takes requests, list its port in expose",
  requested: "has the order stop-first: expect a short downtime in a release that changes it",
};

/** Well-known images whose data is more than a cache. */
const DATABASE =
  /^(?:cassandra|couchdb|elasticsearch|influxdb|mariadb|minio|mongo|mysql|neo4j|postgis|postgres)$/;

export function reportRole(workload: Workload, role: ServiceRole, remarks: Remarks): void {
  const { path, container, restart, production } = workload;
  const { replicas, stopsFirst, awaitedPorts } = role;
  const note = (text: string): void => remarks.addNote(path, text);
  if (workload.runs === "always") {
    if (stopsFirst === undefined) note(copiesText(workload, replicas));
    else if (replicas === 1) note(STOP_TEXTS[stopsFirst]);
  }
  const isShared = replicas > 1 || (replicas === 1 && stopsFirst === undefined);
  if (workload.runs === "always" && isShared && workload.mounts.some(isWritableData)) {
    const setting = replicas > 1 ? "deploy.replicas" : "update_config.order";
    const text = `lets old and new copies write to one volume at once, which damages a database: to prevent that, remove ${setting}`;
    remarks.addWarning(path, text);
  }
  if (stopsFirst === undefined && awaitedPorts?.ports.length === 0) {
    const seconds = OPTIONAL_PORT_WAIT_MS / 1_000;
    note(`names no port, so a new copy is ready when it listens on any, or after ${seconds} s`);
  }
  if (role.isServer && stopsFirst === undefined && container.lifecycle?.preStop) {
    const text = "replaces the pause in which an old copy loses its traffic: let it sleep for 3 s";
    remarks.addWarning(`${path}.pre_stop`, text);
  }
  if (production?.hasRestartPolicy && restart?.when === "no")
    remarks.addWarning(path, "stays down after a crash, because its restart policy is no");
}

export function reportStorage(workload: Workload, remarks: Remarks): void {
  const { path, mounts, runs, container } = workload;
  // With a command of its own, the image often runs a client.
  const isDatabase =
    DATABASE.test(shortImageName(workload)) && runs !== "once" && !container.command;
  const hasVolume = mounts.some(
    ({ storage }) =>
      storage.kind === "claim" || (storage.kind === "direct" && !storage.volume.emptyDir?.medium),
  );
  if (isDatabase && !hasVolume && !workload.production?.isEphemeral)
    remarks.addWarning(
      path,
      "has no volume for its data, so each new copy begins empty: add a named volume",
    );
  for (const { storage } of mounts) {
    const { hostPath } = storage.kind === "direct" ? storage.volume : {};
    const at = `${path}.volumes`;
    if (storage.kind === "claim" && !storage.isExternal) {
      remarks.addNote(
        at,
        `${storage.name} is on one server only: the service waits while that server is away, and only a backup survives its loss`,
      );
    } else if (hostPath) {
      remarks.addWarning(
        at,
        `${hostPath.path} is a path on whichever server runs the service: nothing is copied from this computer`,
      );
    }
  }
}

function copiesText({ replicas: given }: Workload, replicas: number): string {
  if (given === undefined && replicas > 1)
    return `runs ${replicas} copies, because it answers web requests and has no volume: deploy.replicas changes this`;
  if (replicas !== 1) return `runs ${replicas} copies`;
  return "runs one copy, and two for some seconds of a release: update_config.order stop-first prevents that";
}
