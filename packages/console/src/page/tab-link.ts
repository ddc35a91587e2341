import type { ObjectLocation } from "../protocol/objects.ts";
import type { ObjectTab } from "../protocol/pages.ts";
import { objectLink } from "./route.ts";

/** The address of a tab of an object's page. `edit` is the YAML tab with the editor open. */
export function tabLink(
  { type, namespace, name }: ObjectLocation,
  tab: ObjectTab | "edit" = "summary",
): string {
  return `${objectLink(type, namespace, name)}${tab === "summary" ? "" : `?tab=${tab}`}`;
}
