import type { ObjectLocation } from "../protocol/objects.ts";
import { objectLink } from "./route.ts";

export type ObjectTab = "summary" | "logs" | "changes" | "events" | "yaml" | "terminal";

/** The address of a tab of an object's page. `edit` is the YAML tab with the editor open. */
export function tabLink(
  { type, namespace, name }: ObjectLocation,
  tab: ObjectTab | "edit" = "summary",
): string {
  return `${objectLink(type, namespace, name)}${tab === "summary" ? "" : `?tab=${tab}`}`;
}
