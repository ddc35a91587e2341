/** Computes how much of a resource quota a persistent volume claim uses. */
import type { PersistentVolumeClaim } from "../gen/core-v1.ts";
import { toWholeUnits } from "../meta/quantity.ts";
import { matchesLabels } from "../selectors/label-selector.ts";
import { amountOf } from "../types/resource-requirements.ts";
import { classNameOf } from "../types/storage-class-name.ts";
import type { QuotaCounter } from "./counter.ts";

/**
 * The infix of quota names for one storage class:
 * `gold.storageclass.storage.k8s.io/requests.storage`.
 */
const OF_CLASS = ".storageclass.storage.k8s.io/";
const COUNT = "persistentvolumeclaims";
const STORAGE = "requests.storage";

export const CLAIM_COUNTER: QuotaCounter<PersistentVolumeClaim> = {
  counts: (name) =>
    name === `count/${COUNT}` ||
    [COUNT, STORAGE].some((one) => name === one || name.endsWith(`${OF_CLASS}${one}`)),
  usageOf: (claim) => {
    const storageClass = classNameOf(claim);
    const storage = storageOf(claim);
    const usage = { [COUNT]: "1", ...(storage === undefined ? {} : { [STORAGE]: storage }) };
    const ofClass = Object.entries(usage).map(([name, text]) => [
      `${storageClass}${OF_CLASS}${name}`,
      text,
    ]);
    return {
      ...usage,
      [`count/${COUNT}`]: "1",
      ...(storageClass ? Object.fromEntries(ofClass) : {}),
    };
  },
  isInScope: ({ scopeName, operator, values }, claim) => {
    if (scopeName !== "VolumeAttributesClass") return false;
    const selector = { matchExpressions: [{ key: scopeName, operator, values }] };
    const classes = attributesClasses(claim);
    if (classes.length === 0) return matchesLabels(selector, {});
    return classes.some((name) => matchesLabels(selector, { [scopeName]: name }));
  },
  // The claim can request more storage.
  mayGrow: ({ subresource }) => subresource === undefined,
};

/**
 * The requested storage in whole bytes. During a resize, the larger of the old and new sizes
 * counts.
 */
function storageOf({ spec, status }: PersistentVolumeClaim): string | undefined {
  const asked = spec?.resources?.requests?.["storage"];
  const allocated = status?.allocatedResources?.["storage"];
  const isMore = allocated !== undefined && amountOf(allocated) > amountOf(asked);
  const text = asked !== undefined && isMore ? allocated : asked;
  return text?.endsWith("m") ? String(toWholeUnits(text)) : text;
}

function attributesClasses({ spec, status }: PersistentVolumeClaim): string[] {
  const names = [
    spec?.volumeAttributesClassName,
    status?.currentVolumeAttributesClassName,
    status?.modifyVolumeStatus?.targetVolumeAttributesClassName,
  ];
  return names.flatMap((name) => name || []);
}
