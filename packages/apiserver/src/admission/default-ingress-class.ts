/** DefaultIngressClass: sets the default class for an ingress without one. May set `spec.ingressClassName`. */
import { INGRESS_CLASSES } from "@sagong/api";
import type { Ingress } from "@sagong/api/gen/networking-v1";
import { CLASS_ANNOTATION, defaultIngressClassOf } from "@sagong/api/kinds";
import type { AdmissionPlugin } from "./admission.ts";

export const DEFAULT_INGRESS_CLASS: AdmissionPlugin = {
  name: "DefaultIngressClass",
  operations: ["create"],
  resources: ["ingresses.networking.k8s.io"],
  admit: async ({ object }, reader) => {
    const { spec, ...ingress } = object as Ingress; // The resource determines the type.
    const annotated = ingress.metadata.annotations?.[CLASS_ANNOTATION];
    if (spec?.ingressClassName !== undefined || annotated !== undefined) return object;
    const ingressClassName = defaultIngressClassOf(await reader.list(INGRESS_CLASSES));
    return ingressClassName === undefined
      ? object
      : { ...ingress, spec: { ...spec, ingressClassName } };
  },
};
