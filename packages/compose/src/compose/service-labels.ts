/** Converts a service's `labels` and `annotations` to pod labels and annotations. Pure. */
import { qualifiedNameErrors } from "@sagong/api/meta";
import type { Fields } from "../source/fields.ts";
import { splitLabels } from "../source/split-labels.ts";
import type { Workload } from "../workload.ts";
import { isTraefikLabel } from "./traefik-routes.ts";

/** Labels for Traefik are left out, because they become routes. */
export function labelsOf(service: Fields): Pick<Workload, "labels" | "annotations"> {
  const { remarks } = service;
  const deploy = service.fields("deploy");
  const own = Object.entries(textPairs(service, "labels")).filter(([key]) => !isTraefikLabel(key));
  const split = splitLabels(Object.fromEntries(own), { path: service.at("labels"), remarks });
  const annotations = Object.entries(textPairs(service, "annotations")).filter(([key]) => {
    if (qualifiedNameErrors(key).length === 0) return true;
    remarks.addWarning(service.at("annotations"), `${key} is not a valid name for an annotation`);
    return false;
  });
  if (!Object.keys(textPairs(deploy, "labels")).every(isTraefikLabel))
    remarks.addWarning(
      deploy.at("labels"),
      "are ignored outside Docker Swarm: use the labels of the service",
    );
  return { ...split, annotations: { ...split.annotations, ...Object.fromEntries(annotations) } };
}

/** Reads a map of texts. A name without a value gets an empty one. */
export function textPairs(fields: Fields, key: string): Readonly<Record<string, string>> {
  const pairs = Object.entries(fields.pairs(key));
  return Object.fromEntries(pairs.map(([name, value]) => [name, value ?? ""]));
}
