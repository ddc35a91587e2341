/**
 * Explains why a claim has no volume or is not deleted. Pure. Uses the rules of the scheduler and
 * the controller.
 */
import {
  keyOf,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
  STORAGE_CLASSES,
  type Stored,
} from "@sagong/api";
import type { PersistentVolume, PersistentVolumeClaim, Pod } from "@sagong/api/gen/core-v1";
import type { StorageClass } from "@sagong/api/gen/storage-v1";
import {
  classNameOf,
  findVolume,
  hasEnded,
  hasProvisioner,
  volumeClaimNames,
  waitsForConsumer,
} from "@sagong/api/types";
import { quoteIfNeeded } from "@sagong/base";
import {
  withNamespace,
  type Answer,
  formatList,
  nameOf,
  problemAnswer,
  healthyAnswer,
} from "../answer.ts";
import { withBackupState } from "./explain-backups.ts";
import { explainUnfitVolumes } from "./explain-unfit-volumes.ts";
import { explainDataSource } from "./explain-data-source.ts";
import { explainFinalizers } from "../explain-deletion.ts";
import type { Facts } from "../facts.ts";
import { findDeletionRequest } from "../broken-reference.ts";
import { agoText } from "../moment-text.ts";
import { transientFor } from "../unobserved-change.ts";
import { retainCommand } from "./retain-command.ts";

/** The time that a working provisioner may need for a volume. */
const PROVISIONING_MS = 60_000;

/** Explains a claim. A claim that only waits for its first pod counts as healthy. */
export function explainClaim(facts: Facts, claim: Stored<PersistentVolumeClaim>): Answer {
  const about = nameOf("persistentvolumeclaim", claim);
  const { status, spec } = claim;
  const held = explainFinalizers(facts, { about, object: claim });
  if (held) {
    const users = usersOf(facts, claim);
    if (users.length === 0) return held;
    const request = findDeletionRequest(facts, PERSISTENT_VOLUME_CLAIMS, keyOf(claim));
    const who = request ? ` ${agoText(facts.nowMs - request.ms)} by ${request.author}` : "";
    const text = `was deleted${who}, and will be removed when ${formatList(users)} ${users.length === 1 ? "has" : "have"} ended`;
    return problemAnswer(about, text, {
      field: "metadata.finalizers",
      help: deletedClaimHelp(facts, claim, users),
    });
  }
  if (status?.phase === "Bound")
    return withBackupState(facts, claim, `is bound to volume ${spec?.volumeName ?? ""}`);
  if (status?.phase === "Lost") {
    return explainMissingVolume(facts, claim, "has lost its volume");
  }
  const classes = facts.list(STORAGE_CLASSES);
  const volumes = facts.list(PERSISTENT_VOLUMES);
  if (!classes || !volumes) return explainByEvents(facts, claim);
  return explainUnbound(facts, claim, { classes, volumes });
}

/** A user of one namespace sees neither classes nor volumes, but the controllers' events. */
function explainByEvents(facts: Facts, claim: Stored<PersistentVolumeClaim>): Answer {
  const about = nameOf("persistentvolumeclaim", claim);
  const events = facts.events(claim);
  const last = events.at(-1);
  if (last?.reason === "WaitForFirstConsumer" || last?.reason === "WaitForPodScheduled")
    return healthyAnswer(about, "gets its volume when a pod that uses it has a node");
  const { message } = events.findLast(({ type }) => type === "Warning") ?? last ?? {};
  const className = classNameOf(claim);
  return problemAnswer(about, `has no volume${className ? ` of the class ${className}` : ""} yet`, {
    field: "spec.volumeName",
    ...(message && { evidence: [message] }),
  });
}

function explainMissingVolume(
  facts: Facts,
  claim: Stored<PersistentVolumeClaim>,
  what: string,
): Answer {
  const { volumeName = "" } = claim.spec ?? {};
  const about = nameOf("persistentvolumeclaim", claim);
  const text = `${what}: persistentvolume/${volumeName}, which it names, does not exist`;
  return problemAnswer(about, text, {
    missing: `persistentvolume/${volumeName}`,
    field: "spec.volumeName",
    help: [
      `if its storage still exists: ${facts.isForeign ? "create" : "sagong undo"} persistentvolume/${quoteIfNeeded(volumeName)}`,
      "otherwise delete the claim, and create it again without spec.volumeName: it gets an empty volume",
    ],
  });
}

/**
 * Advice for a deleted claim. The data may be deleted when the claim's last pod ends, and that
 * cannot be undone.
 */
function deletedClaimHelp(
  facts: Facts,
  claim: PersistentVolumeClaim,
  users: readonly string[],
): readonly string[] {
  const end = `kubectl delete ${withNamespace(users.join(" "), claim)}`;
  const name = claim.spec?.volumeName ?? "";
  const volume = name ? facts.find(PERSISTENT_VOLUMES, { name }) : "absent";
  if (volume === "absent") return [end];
  // A volume that the user may not read may be deleted, too.
  if (volume && volume.spec?.persistentVolumeReclaimPolicy !== "Delete") return [end];
  return [
    `to keep the data, first: ${retainCommand(name)}`,
    `then, or if nobody needs the data: ${end}`,
  ];
}

interface StorageObjects {
  readonly classes: readonly Stored<StorageClass>[];
  readonly volumes: readonly Stored<PersistentVolume>[];
}

function explainUnbound(
  facts: Facts,
  claim: Stored<PersistentVolumeClaim>,
  storage: StorageObjects,
): Answer {
  const about = nameOf("persistentvolumeclaim", claim);
  const className = classNameOf(claim);
  const field = "spec.storageClassName";
  const storageClass = storage.classes.find(({ metadata }) => metadata.name === className);
  const found = findVolume(claim, storage.volumes);
  if (found)
    return problemAnswer(about, `is being bound to persistentvolume/${found.metadata.name}`, {
      isTransient: true,
    });
  const { volumeName } = claim.spec ?? {};
  if (volumeName && !storage.volumes.some(({ metadata }) => metadata.name === volumeName))
    return explainMissingVolume(facts, claim, "has no volume");
  // No provisioner serves a claim that names its volume.
  if (volumeName) {
    return problemAnswer(about, `cannot get persistentvolume/${volumeName}, which it names`, {
      field: "spec.volumeName",
      causes: explainUnfitVolumes(claim, storage.volumes),
      help: ["create the claim again with another volumeName, or without one"],
    });
  }
  // Volumes that were made by hand may have a class that is no object.
  const causes = hasProvisioner(storageClass) ? [] : explainUnfitVolumes(claim, storage.volumes);
  const names = storage.classes.map(({ metadata }) => metadata.name);
  if (className !== undefined && className !== "" && !storageClass && causes.length === 0) {
    return problemAnswer(about, `has no volume: storageclass/${className} does not exist`, {
      missing: `storageclass/${className}`,
      causeKey: `storageclass/${className}`,
      field,
      help: [
        names.length === 0
          ? `create storageclass/${className}, or a volume of that class`
          : `use an existing class (${formatList(names)}) in a new claim, or create storageclass/${className}`,
      ],
    });
  }
  if (!hasProvisioner(storageClass)) {
    return problemAnswer(
      about,
      "has no volume: no provisioner creates one, and no free volume matches",
      {
        field: className ? field : "spec.resources.requests.storage",
        help: [requestedVolumeText(claim)],
        ...(causes.length > 0 && { causes }),
      },
    );
  }
  const lacking = explainDataSource(facts, claim, storageClass);
  if (lacking) return lacking;
  const users = usersOf(facts, claim);
  if (waitsForConsumer(storageClass) && users.length === 0) {
    return healthyAnswer(
      about,
      "has no volume yet: it is created for the first pod that uses the claim",
    );
  }
  if (waitsForConsumer(storageClass))
    return healthyAnswer(about, `waits for the node of ${formatList(users)}`);
  const said = facts.events(claim).findLast(({ type }) => type === "Warning")?.message;
  return problemAnswer(about, `waits for its volume from ${storageClass.provisioner}`, {
    field: `storageclass/${className ?? ""} provisioner`,
    ...(said
      ? { evidence: [said] }
      : transientFor(facts, claim.metadata.creationTimestamp, PROVISIONING_MS)),
    help: [`check that the program for ${storageClass.provisioner} is running`],
  });
}

function requestedVolumeText(claim: PersistentVolumeClaim): string {
  const { accessModes = [], resources } = claim.spec ?? {};
  const size = resources?.requests?.["storage"] ?? "";
  const className = classNameOf(claim);
  const ofClass = className ? ` of the class ${className}` : " without a class";
  return `create a free persistentvolume${ofClass} with ${size} or more and ${accessModes.join(", ")}`;
}

function usersOf(facts: Facts, { metadata }: Stored<PersistentVolumeClaim>): readonly string[] {
  const uses = (pod: Pod): boolean =>
    !hasEnded(pod) && volumeClaimNames(pod).includes(metadata.name);
  return (facts.list(PODS, metadata.namespace) ?? []).filter(uses).map((pod) => nameOf("pod", pod));
}
