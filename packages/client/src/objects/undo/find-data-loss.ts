/**
 * Says which data a write, such as a step of an undo, could destroy. The history cannot bring such data back.
 * `judgeDataLoss` decides what goes. A step is also unsafe if it permits a later loss.
 */
import { isReplacingDefinition, keyOf, qualifiedResource } from "@sagong/api";
import type { PersistentVolumeClaim } from "@sagong/api/gen/core-v1";
import { DataLossReader } from "../data-loss-reader.ts";
import { dataKindOf, deletesClaims } from "../judge-data-loss.ts";
import type { ObjectSession } from "../object-session.ts";
import type { UndoStep } from "./undo-since-types.ts";

type Write = Pick<UndoStep, "action" | "resource" | "object" | "changes">;

const DEFINITIONS = "customresourcedefinitions.apiextensions.k8s.io";
const REMOVED_REPLICAS = "the data of the replicas that are removed";

/** Fields that decide whether a controller deletes storage. */
const POLICY_FIELD =
  /^spec\.(?:persistentVolumeReclaimPolicy|deletionPolicy|persistentVolumeClaimRetentionPolicy\.\w+)$/;

export class DataLossFinder {
  readonly #reader: DataLossReader;

  constructor(session: ObjectSession) {
    this.#reader = new DataLossReader(session);
  }

  /** A phrase for what would be lost. Undefined if the step is safe. */
  async find(step: Write): Promise<string | undefined> {
    const { action, resource, object, changes } = step;
    if (action === "create") return undefined;
    const type = qualifiedResource(resource);
    if (action === "revert") {
      if (changes.some(({ field, after }) => POLICY_FIELD.test(field) && after === "Delete"))
        return "data that the present policy retains";
      if (type !== "statefulsets.apps") return undefined;
      const lost = await this.#judge(step);
      const mayLose = lost ? lost.length > 0 : mayRemoveClaims(step);
      return mayLose ? REMOVED_REPLICAS : undefined;
    }
    const kind = dataKindOf(resource);
    if (kind) return `the data of ${kind === "claim" ? holderText(object) : `this ${kind}`}`;
    if (type === DEFINITIONS)
      return isReplacingDefinition(object.metadata.name) ? undefined : "all objects of this kind";
    const lost = await this.#judge(step);
    const data = lost?.length ? `the data of ${lost.join(", ")}` : undefined;
    if (type === "namespaces") return `everything in this namespace${data ? `, with ${data}` : ""}`;
    if (!lost) return "the data of any claim that it owns (you may not list the claims)";
    return data && `${data}, which it owns`;
  }

  /** Names what goes with the step. Undefined if the user may not read the claims or their owners. */
  async #judge({ action, resource, object }: Write): Promise<readonly string[] | undefined> {
    const after = action === "delete" ? undefined : object;
    const losses = await this.#reader.find([{ resource, key: keyOf(object), after }], {
      isPartial: true,
    });
    // A claim or snapshot stands for the storage that goes with it.
    return losses
      ?.filter(({ object: { metadata } }) => metadata.namespace ?? metadata.ownerReferences?.length)
      .filter(({ isStranded }) => !isStranded)
      .map((one) => holderText(one.object, dataKindOf(one.resource)));
  }
}

/** For a user who may not list the claims. */
function mayRemoveClaims({ object, changes }: Write): boolean {
  const movesReplicas = changes.some(
    ({ field, before, after }) =>
      field.startsWith("spec.ordinals") ||
      (field === "spec.replicas" && Number(after) < Number(before)),
  );
  return movesReplicas && deletesClaims(object, object);
}

function holderText({ metadata, spec }: PersistentVolumeClaim, kind = "claim"): string {
  const size = spec?.resources?.requests?.["storage"];
  return `the ${kind} ${metadata.name}${size === undefined ? "" : ` (${size})`}`;
}
