/** Short notation for the rules of roles: each list is a space-separated string. Pure. */
import type { PolicyRule } from "@sagong/api/gen/rbac-v1";

export const READ = "get list watch";
export const WRITE = "create delete deletecollection patch update";
export const READ_AND_WRITE: string = `${READ} ${WRITE}`;
export const READ_AND_UPDATE: string = `${READ} patch update`;

/** A rule for resources. `core` stands for the API group with an empty name. */
export function resourceRule(
  verbs: string,
  resources: string,
  groups = "core",
  names = "",
): PolicyRule {
  return {
    verbs: splitAndSort(verbs),
    apiGroups: splitAndSort(groups).map((group) => (group === "core" ? "" : group)),
    resources: splitAndSort(resources),
    ...(names === "" ? {} : { resourceNames: splitAndSort(names) }),
  };
}

export function nonResourceRule(verbs: string, urls: string): PolicyRule {
  return { verbs: splitAndSort(verbs), nonResourceURLs: splitAndSort(urls) };
}

/** The right to write events, which most components need. */
export const EVENTS: PolicyRule = resourceRule(
  "create patch update",
  "events",
  "core events.k8s.io",
);

function splitAndSort(text: string): readonly string[] {
  return text.split(" ").toSorted();
}
