/** The PersistentVolume for a folder that a node has created for a claim. Pure. */
import type { PersistentVolume, PersistentVolumeClaim } from "../gen/core-v1.ts";
import { classNameOf } from "./storage-class-name.ts";
import { LOCAL_PROVISIONER, PROVISIONED_BY, VOLUME_PROTECTION } from "./volume-binding.ts";

const HOSTNAME = "kubernetes.io/hostname";

export interface NewVolume {
  readonly name: string;
  readonly path: string;
  readonly nodeName: string;
  /** kube-scheduler compares only labels with the node affinity of a volume. */
  readonly nodeLabels?: Readonly<Record<string, string>> | undefined;
  readonly claim: PersistentVolumeClaim;
  readonly reclaimPolicy: string | undefined;
  readonly mountOptions?: readonly string[] | undefined;
}

export function localVolume({
  name,
  path,
  nodeName,
  nodeLabels,
  claim,
  reclaimPolicy,
  mountOptions,
}: NewVolume): PersistentVolume {
  const { metadata, spec } = claim;
  const onNode = { key: "metadata.name", operator: "In", values: [nodeName] };
  const hostname = nodeLabels?.[HOSTNAME];
  const onHost = hostname && {
    matchExpressions: [{ key: HOSTNAME, operator: "In", values: [hostname] }],
  };
  return {
    metadata: {
      name,
      annotations: { [PROVISIONED_BY]: LOCAL_PROVISIONER },
      finalizers: [VOLUME_PROTECTION],
    },
    spec: {
      capacity: { storage: spec?.resources?.requests?.["storage"] ?? "0" },
      accessModes: spec?.accessModes,
      persistentVolumeReclaimPolicy: reclaimPolicy,
      storageClassName: classNameOf(claim),
      claimRef: {
        apiVersion: "v1",
        kind: "PersistentVolumeClaim",
        namespace: metadata.namespace,
        name: metadata.name,
        uid: metadata.uid,
      },
      local: { path },
      ...(mountOptions && { mountOptions }),
      nodeAffinity: { required: { nodeSelectorTerms: [{ ...onHost, matchFields: [onNode] }] } },
    },
  };
}
