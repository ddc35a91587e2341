/**
 * Explains why the data for a claim's new volume is not available yet. The source can be a snapshot
 * or another claim. Pure.
 */
import { PERSISTENT_VOLUME_CLAIMS, type Stored, VOLUME_SNAPSHOTS } from "@sagong/api";
import type { PersistentVolumeClaim } from "@sagong/api/gen/core-v1";
import type { StorageClass } from "@sagong/api/gen/storage-v1";
import { toWholeUnits } from "@sagong/api/meta";
import { LOCAL_PROVISIONER } from "@sagong/api/types";
import { type Answer, nameOf, problemAnswer, withNamespace } from "../answer.ts";
import { explainSnapshot } from "./explain-snapshot.ts";
import type { Facts } from "../facts.ts";

const FIELD = "spec.dataSource";

/** Undefined if the data source is not the problem. */
export function explainDataSource(
  facts: Facts,
  claim: Stored<PersistentVolumeClaim>,
  { provisioner, metadata }: Stored<StorageClass>,
): Answer | undefined {
  const { kind, name, apiGroup = "" } = claim.spec?.dataSource ?? {};
  if (name === undefined) return undefined;
  const about = nameOf("persistentvolumeclaim", claim);
  if (provisioner === LOCAL_PROVISIONER) {
    const text = `gets no volume: it has a data source, but volumes of storageclass/${metadata.name} always start empty`;
    const help = [
      "use a claim of a class whose provisioner is a storage driver (CSI) that supports data sources",
    ];
    return problemAnswer(about, text, { field: FIELD, help });
  }
  if (kind === VOLUME_SNAPSHOTS.kind && apiGroup === VOLUME_SNAPSHOTS.group)
    return explainRestoring(facts, claim, name);
  return kind === PERSISTENT_VOLUME_CLAIMS.kind && apiGroup === ""
    ? explainCopying(facts, claim, name)
    : undefined;
}

function explainRestoring(
  facts: Facts,
  claim: Stored<PersistentVolumeClaim>,
  name: string,
): Answer | undefined {
  const about = nameOf("persistentvolumeclaim", claim);
  const source = `volumesnapshot/${name}`;
  const { namespace } = claim.metadata;
  const snapshot = facts.find(VOLUME_SNAPSHOTS, { namespace, name });
  if (!snapshot) return undefined;
  if (snapshot === "absent") return explainMissingSource(about, source);
  const { readyToUse, restoreSize } = snapshot.status ?? {};
  if (snapshot.metadata.deletionTimestamp !== undefined) return explainDeletedSource(about, source);
  if (readyToUse) return explainTooSmall(claim, source, restoreSize);
  const causes = [explainSnapshot(facts, snapshot)];
  return problemAnswer(about, `waits for its data source ${source}`, { field: FIELD, causes });
}

function explainCopying(
  facts: Facts,
  claim: Stored<PersistentVolumeClaim>,
  name: string,
): Answer | undefined {
  const about = nameOf("persistentvolumeclaim", claim);
  const source = `persistentvolumeclaim/${name}`;
  const { namespace } = claim.metadata;
  const copied = facts.find(PERSISTENT_VOLUME_CLAIMS, { namespace, name });
  if (!copied) return undefined;
  if (copied === "absent") return explainMissingSource(about, source);
  if (copied.metadata.deletionTimestamp !== undefined) return explainDeletedSource(about, source);
  if (copied.status?.phase === "Bound")
    return explainTooSmall(claim, source, copied.spec?.resources?.requests?.["storage"]);
  return problemAnswer(about, `waits for the volume of ${source}, which it copies`, {
    field: FIELD,
    help: [`sagong why ${withNamespace(source, claim)}`],
  });
}

function explainMissingSource(about: string, source: string): Answer {
  const text = `has no volume: its data source ${source} does not exist`;
  return problemAnswer(about, text, { missing: source, field: FIELD, help: [`create ${source}`] });
}

function explainDeletedSource(about: string, source: string): Answer {
  const text = `has no volume: its data source ${source} was deleted`;
  return problemAnswer(about, text, { field: FIELD, help: ["name another one in a new claim"] });
}

function explainTooSmall(
  claim: Stored<PersistentVolumeClaim>,
  source: string,
  least = "0",
): Answer | undefined {
  const wanted = claim.spec?.resources?.requests?.["storage"] ?? "0";
  if (toWholeUnits(wanted) >= toWholeUnits(least)) return undefined;
  const text = `has no volume: it requests ${wanted}, but its data source ${source} has ${least}`;
  return problemAnswer(nameOf("persistentvolumeclaim", claim), text, {
    field: "spec.resources.requests.storage",
    help: [`create a new claim of ${least} or more`],
  });
}
