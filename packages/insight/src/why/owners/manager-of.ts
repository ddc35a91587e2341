/** Finds the tool that applies an object, by the marks that the tool leaves on it. Pure. */
import type { KubeObject } from "@sagong/api";
import type { ObjectMeta } from "@sagong/api/gen/meta-v1";

export interface Manager {
  readonly tool: "Argo CD" | "Flux" | "Helm";
  readonly kind: "Application" | "Kustomization" | "HelmRelease" | "release";
  /** Undefined for an application in Argo CD's own namespace. */
  readonly namespace?: string | undefined;
  readonly name: string;
}

/** Helm comes last, because Flux installs charts with it. */
export function managerOf({ metadata }: KubeObject): Manager | undefined {
  // Controllers copy labels and annotations to the objects that they create.
  if (metadata.ownerReferences?.some(({ controller }) => controller)) return undefined;
  return findApplication(metadata) ?? findFluxObject(metadata) ?? findRelease(metadata);
}

/** For example `the Flux Kustomization flux-system/apps`. */
export function managerText({ tool, kind, namespace, name }: Manager): string {
  return `the ${tool} ${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`;
}

/** `APPLICATION:GROUP/KIND:NAMESPACE/NAME`, by Argo CD's util/argo/resource_tracking.go. */
const TRACKING_ID = /^([^:]+):[^:]*:([^/]*)\/(.+)$/;
const ARGO_FIELD_MANAGERS = ["argocd-controller", "argocd-application-controller"];
const FLUX_GROUPS = [
  ["HelmRelease", "helm.toolkit.fluxcd.io"],
  ["Kustomization", "kustomize.toolkit.fluxcd.io"],
] as const;

function findApplication(metadata: ObjectMeta): Manager | undefined {
  const instance = findArgoInstance(metadata);
  if (!instance) return undefined;
  const [name = "", namespace] = instance.split("_").toReversed();
  return { tool: "Argo CD", kind: "Application", namespace, name };
}

function findArgoInstance(metadata: ObjectMeta): string | undefined {
  const { labels = {}, annotations = {}, managedFields = [] } = metadata;
  const [, instance, namespace, name] =
    TRACKING_ID.exec(annotations["argocd.argoproj.io/tracking-id"] ?? "") ?? [];
  if (instance !== undefined) {
    // Argo CD ignores an ID that was copied from another object.
    const isOwn = name === metadata.name && namespace === (metadata.namespace ?? namespace);
    return isOwn ? instance : undefined;
  }
  // Argo CD 2 tracks by a label that most charts set, too.
  const isApplied = managedFields.some(({ manager = "" }) => ARGO_FIELD_MANAGERS.includes(manager));
  const common = isApplied ? labels["app.kubernetes.io/instance"] : undefined;
  return labels["argocd.argoproj.io/instance"] ?? common;
}

function findFluxObject({ labels = {} }: ObjectMeta): Manager | undefined {
  for (const [kind, group] of FLUX_GROUPS) {
    const name = labels[`${group}/name`];
    if (name) return { tool: "Flux", kind, namespace: labels[`${group}/namespace`], name };
  }
  return undefined;
}

function findRelease({ annotations = {} }: ObjectMeta): Manager | undefined {
  const name = annotations["meta.helm.sh/release-name"];
  const namespace = annotations["meta.helm.sh/release-namespace"];
  return name ? { tool: "Helm", kind: "release", namespace, name } : undefined;
}
