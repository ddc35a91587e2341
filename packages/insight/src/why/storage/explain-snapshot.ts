/**
 * Explains why a snapshot is not ready. Uses the rules of its controller
 * (controllers/volume-snapshot). Pure.
 */
import {
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  type Stored,
  VOLUME_SNAPSHOT_CLASSES,
  VOLUME_SNAPSHOT_CONTENTS,
  VOLUME_SNAPSHOTS,
} from "@sagong/api";
import type { PersistentVolumeClaim } from "@sagong/api/gen/core-v1";
import type { VolumeSnapshot } from "@sagong/api/gen/snapshot-v1";
import { contentNameOf, DEFAULT_CLASS } from "@sagong/api/types";
import {
  type Answer,
  formatList,
  nameOf,
  problemAnswer,
  healthyAnswer,
  withNamespace,
} from "../answer.ts";
import { explainFinalizers } from "../explain-deletion.ts";
import type { Facts } from "../facts.ts";
import { nameHints } from "../name-hints.ts";

export function explainSnapshot(facts: Facts, snapshot: Stored<VolumeSnapshot>): Answer {
  const about = nameOf("volumesnapshot", snapshot);
  const { status, spec } = snapshot;
  const held = explainFinalizers(facts, { about, object: snapshot });
  if (held) return explainPendingRestores(facts, snapshot) ?? held;
  if (status?.readyToUse) {
    const size = status.restoreSize === undefined ? "" : `, with ${status.restoreSize}`;
    return healthyAnswer(about, `is ready${size}`);
  }
  const { persistentVolumeClaimName, volumeSnapshotContentName } = spec.source;
  const isTaken = status?.boundVolumeSnapshotContentName !== undefined;
  const error =
    persistentVolumeClaimName === undefined || isTaken
      ? undefined
      : (explainSource(facts, snapshot, persistentVolumeClaimName) ??
        explainClass(facts, snapshot));
  if (error) return error;
  const contentName = contentNameOf(snapshot);
  const content = facts.find(VOLUME_SNAPSHOT_CONTENTS, { name: contentName });
  if (content === "absent" && (isTaken || volumeSnapshotContentName !== undefined)) {
    const text = `is not ready: volumesnapshotcontent/${contentName} does not exist`;
    return problemAnswer(about, text, {
      missing: `volumesnapshotcontent/${contentName}`,
      field: isTaken
        ? "status.boundVolumeSnapshotContentName"
        : "spec.source.volumeSnapshotContentName",
    });
  }
  const said = status?.error?.message;
  const evidence = said === undefined ? {} : { evidence: [said] };
  if (!content || content === "absent") return problemAnswer(about, "is not ready yet", evidence);
  const { driver } = content.spec;
  return problemAnswer(about, `waits for ${driver} to take it`, {
    field: `volumesnapshotcontent/${contentName} status`,
    ...evidence,
    help: [`check that the program for ${driver} is running`],
  });
}

/** Explains that a deleted snapshot is still needed by claims that restore it. */
function explainPendingRestores(
  facts: Facts,
  snapshot: Stored<VolumeSnapshot>,
): Answer | undefined {
  const isMadeOfIt = ({ spec, status }: PersistentVolumeClaim): boolean =>
    status?.phase === "Pending" &&
    spec?.dataSource?.kind === VOLUME_SNAPSHOTS.kind &&
    spec.dataSource.name === snapshot.metadata.name;
  const claims = facts.list(PERSISTENT_VOLUME_CLAIMS, snapshot.metadata.namespace) ?? [];
  const names = claims.filter(isMadeOfIt).map((one) => nameOf("persistentvolumeclaim", one));
  const [first] = names;
  if (first === undefined) return undefined;
  const text = `was deleted, and will be removed when ${formatList(names)} ${names.length === 1 ? "has its volume" : "have their volumes"}`;
  return problemAnswer(nameOf("volumesnapshot", snapshot), text, {
    field: "metadata.finalizers",
    help: [`sagong why ${withNamespace(first, snapshot)}`],
  });
}

/** Explains problems of the claim from which the snapshot is taken. */
function explainSource(
  facts: Facts,
  snapshot: Stored<VolumeSnapshot>,
  name: string,
): Answer | undefined {
  const about = nameOf("volumesnapshot", snapshot);
  const field = "spec.source.persistentVolumeClaimName";
  const source = `persistentvolumeclaim/${name}`;
  const { namespace } = snapshot.metadata;
  const claim = facts.find(PERSISTENT_VOLUME_CLAIMS, { namespace, name });
  if (claim === "absent") {
    const text = `cannot be taken: ${source} does not exist`;
    return problemAnswer(about, text, {
      missing: source,
      field,
      help: [
        ...nameHints(facts, PERSISTENT_VOLUME_CLAIMS, { namespace, name }),
        "use an existing claim in a new snapshot",
      ],
    });
  }
  if (claim && claim.status?.phase !== "Bound") {
    return problemAnswer(about, `waits until ${source} has a volume`, {
      field,
      // The claim itself is not explained here: it may wait for another snapshot, and such a chain
      // may have no end.
      help: [`sagong why ${withNamespace(source, snapshot)}`],
    });
  }
  const volumeName = claim?.spec?.volumeName ?? "";
  const volume = claim && facts.get(PERSISTENT_VOLUMES, { name: volumeName });
  if (!volume || volume.spec?.csi) return undefined;
  return problemAnswer(
    about,
    `cannot be taken: the volume of ${source} does not belong to a storage driver (CSI)`,
    {
      field: `persistentvolume/${volumeName} spec`,
      help: [
        "use a claim of a class whose provisioner is a storage driver that supports snapshots",
      ],
    },
  );
}

function explainClass(facts: Facts, snapshot: Stored<VolumeSnapshot>): Answer | undefined {
  const about = nameOf("volumesnapshot", snapshot);
  const field = "spec.volumeSnapshotClassName";
  const { volumeSnapshotClassName: wanted } = snapshot.spec;
  const classes = facts.list(VOLUME_SNAPSHOT_CLASSES);
  if (!classes || classes.some(({ metadata }) => metadata.name === wanted)) return undefined;
  const names = classes.map(({ metadata }) => metadata.name);
  if (wanted !== undefined) {
    const create = `create volumesnapshotclass/${wanted}`;
    const other = `use an existing class (${formatList(names)}) in a new snapshot, or ${create}`;
    return problemAnswer(about, `cannot be taken: volumesnapshotclass/${wanted} does not exist`, {
      missing: `volumesnapshotclass/${wanted}`,
      field,
      help: [names.length === 0 ? create : other],
    });
  }
  const said = snapshot.status?.error?.message;
  // Without an error, the controller will soon set the default class.
  if (said === undefined) return undefined;
  return problemAnswer(about, "cannot be taken: it has no class, and there is no default class", {
    field,
    evidence: [said],
    help: [
      names.length === 0
        ? "create a volumesnapshotclass of the claim's storage driver"
        : `name a class (${formatList(names)}) in it, or give one the annotation ${DEFAULT_CLASS}: "true"`,
    ],
  });
}
