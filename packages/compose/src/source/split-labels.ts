import { qualifiedNameErrors } from "@sagong/api/meta";
import type { Workload } from "../workload.ts";
import type { Remarks } from "./remarks.ts";

const VALUE = /^(?:[A-Za-z0-9](?:[-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$/;

/**
 * Separates the labels that Kubernetes accepts from the invalid ones. Invalid labels become
 * annotations.
 */
export function splitLabels(
  given: Readonly<Record<string, string>>,
  { path, remarks }: { readonly path: string; readonly remarks: Remarks },
): Pick<Workload, "labels" | "annotations"> {
  const [labels, annotations]: [Record<string, string>, Record<string, string>] = [{}, {}];
  for (const [key, value] of Object.entries(given)) {
    // The label `app` is reserved: workloads select their pods by it.
    if (qualifiedNameErrors(key).length > 0 || key === "app")
      remarks.addWarning(path, `${key} is not a valid name for a label`);
    else (isLabelValue(value) ? labels : annotations)[key] = value;
  }
  return { labels, annotations };
}

export function isLabelValue(text: string): boolean {
  return VALUE.test(text);
}
