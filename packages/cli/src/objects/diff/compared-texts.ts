/** Two states of an object as texts that can be compared line by line. Pure. */
import { hideChangedValues, type KubeObject } from "@sagong/api";
import { LAST_APPLIED, withoutManagedFields, yamlText } from "@sagong/client/objects";

export interface ObjectStates {
  /** Undefined if the object does not exist yet. */
  readonly live: KubeObject | undefined;
  readonly merged: KubeObject;
}

export interface ComparedTexts {
  readonly live: string | undefined;
  readonly merged: string;
}

export function toComparableTexts(
  { live, merged }: ObjectStates,
  showManagedFields: boolean,
): ComparedTexts {
  const toComparableYaml = (object: KubeObject): string => {
    const bare = withoutLastApplied(object);
    return yamlText(showManagedFields ? bare : withoutManagedFields(bare));
  };
  const { before, after } = hideChangedValues(live, merged);
  return { live: before && toComparableYaml(before), merged: toComparableYaml(after) };
}

/** Removes the annotation in which `apply` stores its manifest, because it would repeat every change. */
function withoutLastApplied(object: KubeObject): KubeObject {
  const { annotations, ...metadata } = object.metadata;
  if (annotations?.[LAST_APPLIED] === undefined) return object;
  const { [LAST_APPLIED]: _record, ...others } = annotations;
  const isBare = Object.keys(others).length === 0;
  return { ...object, metadata: isBare ? metadata : { ...metadata, annotations: others } };
}
