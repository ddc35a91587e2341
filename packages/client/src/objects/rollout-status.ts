/** The progress of a rollout, with the texts of kubectl. Pure. */
import type { DaemonSet, Deployment, StatefulSet } from "@sagong/api/gen/apps-v1";
import { ObjectError } from "./object-error.ts";

export interface RolloutStatus {
  /** Text with a final newline. */
  readonly text: string;
  readonly isDone: boolean;
  /** The part of `text` that says what is missing. */
  readonly why?: string;
}

/** Throws `ObjectError` if the rollout has failed. */
export function deploymentStatus({ metadata, spec, status }: Deployment): RolloutStatus {
  const name = metadata.name ?? "";
  const waiting = (what: string): RolloutStatus =>
    pending(what, `Waiting for deployment "${name}" rollout to finish: `);
  const { updatedReplicas = 0, replicas = 0, availableReplicas = 0 } = status ?? {};
  if ((metadata.generation ?? 0) > (status?.observedGeneration ?? 0)) {
    return pending("Waiting for deployment spec update to be observed");
  }
  const progressing = status?.conditions?.find(({ type }) => type === "Progressing");
  if (progressing?.reason === "ProgressDeadlineExceeded") {
    throw new ObjectError(`deployment "${name}" exceeded its progress deadline`);
  }
  const wanted = spec?.replicas ?? 1;
  if (updatedReplicas < wanted) {
    return waiting(`${updatedReplicas} out of ${wanted} new replicas have been updated`);
  }
  if (replicas > updatedReplicas) {
    return waiting(`${replicas - updatedReplicas} old replicas are pending termination`);
  }
  if (availableReplicas < updatedReplicas) {
    return waiting(`${availableReplicas} of ${updatedReplicas} updated replicas are available`);
  }
  return { text: `deployment "${name}" successfully rolled out\n`, isDone: true };
}

/** Throws `ObjectError` if the update strategy is OnDelete. */
export function daemonSetStatus({ metadata, spec, status }: DaemonSet): RolloutStatus {
  const name = metadata.name ?? "";
  requireRollingUpdate(spec?.updateStrategy?.type);
  if (!status || (metadata.generation ?? 0) > (status.observedGeneration ?? 0)) {
    return pending("Waiting for daemon set spec update to be observed");
  }
  const { updatedNumberScheduled = 0, desiredNumberScheduled, numberAvailable = 0 } = status;
  const waiting = (what: string): RolloutStatus =>
    pending(what, `Waiting for daemon set "${name}" rollout to finish: `);
  if (updatedNumberScheduled < desiredNumberScheduled) {
    return waiting(
      `${updatedNumberScheduled} out of ${desiredNumberScheduled} new pods have been updated`,
    );
  }
  if (numberAvailable < desiredNumberScheduled) {
    return waiting(`${numberAvailable} of ${desiredNumberScheduled} updated pods are available`);
  }
  return { text: `daemon set "${name}" successfully rolled out\n`, isDone: true };
}

/** Throws `ObjectError` if the update strategy is OnDelete. */
export function statefulSetStatus({ metadata, spec, status }: StatefulSet): RolloutStatus {
  requireRollingUpdate(spec?.updateStrategy?.type);
  const observed = status?.observedGeneration ?? 0;
  if (!status || observed === 0 || (metadata.generation ?? 0) > observed) {
    return pending("Waiting for statefulset spec update to be observed");
  }
  const wanted = spec?.replicas ?? 1;
  const { readyReplicas = 0, updatedReplicas = 0, updateRevision, currentRevision } = status;
  if (readyReplicas < wanted) {
    return pending(`Waiting for ${wanted - readyReplicas} pods to be ready`);
  }
  const partition = spec?.updateStrategy?.rollingUpdate?.partition ?? 0;
  if (partition > 0) {
    const rolled = `${updatedReplicas} out of ${wanted - partition} new pods have been updated`;
    return updatedReplicas < wanted - partition
      ? pending(`Waiting for partitioned roll out to finish: ${rolled}`)
      : {
          text: `partitioned roll out complete: ${updatedReplicas} new pods have been updated...\n`,
          isDone: true,
        };
  }
  const at = `${updatedReplicas} pods at revision ${updateRevision ?? ""}`;
  return updateRevision === currentRevision
    ? { text: `statefulset rolling update complete ${at}...\n`, isDone: true }
    : pending(`waiting for statefulset rolling update to complete ${at}`);
}

function pending(why: string, intro: string = ""): RolloutStatus {
  return { text: `${intro}${why}...\n`, isDone: false, why };
}

function requireRollingUpdate(strategy: string | undefined): void {
  if (strategy === undefined || strategy === "RollingUpdate") return;
  throw new ObjectError("rollout status is only available for RollingUpdate strategy type");
}
