/** Summarizes config maps, secrets and volumes. Pure. */
import { decodeBase64 } from "@sagong/api/codec";
import type {
  ConfigMap,
  PersistentVolume,
  PersistentVolumeClaim,
  Secret,
} from "@sagong/api/gen/core-v1";
import { decodeUtf8 } from "@sagong/base";
import type { DataEntry } from "../protocol/summary.ts";
import { code, factsOf, type KindSummary, link } from "./summary-parts.ts";

const STORAGE_CLASSES = "storageclasses.storage.k8s.io";
/** The placeholder of `hideSecretValues`. It is not valid base64. */
const HIDDEN = "***";

export function summarizeConfigMap({
  data = {},
  binaryData = {},
  immutable,
}: ConfigMap): KindSummary {
  const entries: readonly DataEntry[] = [
    ...Object.entries(data).map(([key, value]) => ({ key, value })),
    ...Object.entries(binaryData).map(([key, value]) => ({ key, value, isBinary: true })),
  ];
  return {
    facts: factsOf({ Keys: entries.length, Immutable: immutable ? "yes" : undefined }),
    sections: entries.length > 0 ? [{ kind: "data", title: "Data", entries }] : [],
  };
}

export function summarizeSecret({ data = {}, type, immutable }: Secret): KindSummary {
  const entries = Object.entries(data).map(([key, value]) =>
    value === HIDDEN ? { key } : { key, ...decodeValue(value) },
  );
  return {
    facts: factsOf({ Type: type, Keys: entries.length, Immutable: immutable ? "yes" : undefined }),
    sections: entries.length > 0 ? [{ kind: "data", title: "Data", entries }] : [],
  };
}

export function summarizeClaim({ spec, status }: PersistentVolumeClaim): KindSummary {
  return {
    facts: factsOf({
      Phase: status?.phase,
      Requested: spec?.resources?.requests?.["storage"],
      Capacity: status?.capacity?.["storage"],
      Access: spec?.accessModes,
      Class: link(STORAGE_CLASSES, spec?.storageClassName),
      Volume: link("persistentvolumes", spec?.volumeName),
    }),
  };
}

export function summarizeVolume({ spec, status }: PersistentVolume): KindSummary {
  const { namespace, name } = spec?.claimRef ?? {};
  return {
    facts: factsOf({
      Phase: status?.phase,
      Capacity: spec?.capacity?.["storage"],
      Access: spec?.accessModes,
      Class: link(STORAGE_CLASSES, spec?.storageClassName),
      Claim: link("persistentvolumeclaims", name, { metadata: { namespace } }),
      "After its claim": spec?.persistentVolumeReclaimPolicy,
      Source: code(spec?.csi?.driver ?? spec?.local?.path ?? spec?.hostPath?.path),
    }),
  };
}

function decodeValue(base64: string): Omit<DataEntry, "key"> {
  const value = decodeUtf8(decodeBase64(base64));
  // U+FFFD replaces bytes that are not UTF-8.
  const isBinary = value.includes("\uFFFD") || value.includes("\0");
  return isBinary ? { value: base64, isBinary } : { value };
}
