/** Explains what Sagong's ingress does with the annotations and back ends that it cannot serve. Pure. */
import { INGRESS_CLASSES, NAMESPACES, type Stored } from "@sagong/api";
import type { Service } from "@sagong/api/gen/core-v1";
import type { Ingress } from "@sagong/api/gen/networking-v1";
import { allowsExternalBackends, foreignSettings, isOurIngress } from "@sagong/api/kinds";
import { type Answer, listed, nameOf, trouble, well, withNamespace } from "./answer.js";
import type { Facts } from "./facts.js";

export interface AnnotationAnswers {
  readonly errors: readonly Answer[];
  readonly notes: readonly Answer[];
}

export function explainAnnotations(facts: Facts, ingress: Stored<Ingress>): AnnotationAnswers {
  const { closedBy, ignored } = foreignSettings(ingress);
  if (closedBy.length + ignored.length === 0 || !isServed(facts, ingress))
    return { errors: [], notes: [] };
  const about = nameOf("ingress", ingress);
  const errors = closedBy.map(({ key, why }) =>
    trouble(about, `answers all requests with 403: its annotation ${key} ${why}`, {
      field: `metadata.annotations[${key}]`,
      help: [
        "use the class of the ingress controller that the annotation was written for",
        `or, if the service is safe without it: kubectl annotate ${withNamespace(about, ingress)} ${key}-`,
      ],
    }),
  );
  const note = well(about, `has annotations without effect: ${listed(ignored)}`);
  return { errors, notes: ignored.length === 0 ? [] : [note] };
}

export function isForbiddenBackend(facts: Facts, ingress: Ingress, { spec }: Service): boolean {
  if (spec?.type !== "ExternalName" || !isServed(facts, ingress)) return false;
  const namespace = facts.get(NAMESPACES, { name: ingress.metadata.namespace ?? "" });
  return namespace !== undefined && !allowsExternalBackends(namespace);
}

/** A user who may not list the classes knows Sagong's by its usual name. */
function isServed(facts: Facts, ingress: Ingress): boolean {
  const classes = facts.list(INGRESS_CLASSES);
  return classes ? isOurIngress(ingress, classes) : ingress.spec?.ingressClassName === "sagong";
}
