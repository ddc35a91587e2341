/** Tells from the watch caches whether anything has changed that the server's own objects depend on. */
import {
  CONFIG_MAPS,
  ENDPOINT_SLICES,
  ENDPOINTS,
  NAMESPACES,
  PRIORITY_CLASSES,
  SERVICES,
} from "@sagong/api";
import {
  API_SERVICES,
  FLOW_SCHEMA,
  isReview,
  PRIORITY_LEVEL_CONFIGURATION,
  SERVICE_CIDRS,
} from "@sagong/api/kinds";
import type { Registry } from "../registry/registry.ts";

const RESOURCES = [
  API_SERVICES,
  CONFIG_MAPS,
  ENDPOINT_SLICES,
  ENDPOINTS,
  FLOW_SCHEMA,
  NAMESPACES,
  PRIORITY_CLASSES,
  PRIORITY_LEVEL_CONFIGURATION,
  SERVICE_CIDRS,
  SERVICES,
];

/** Returns a text that differs after each such change. Returns undefined if a kind has no cache. */
export function readBootstrapVersions(registry: Registry): string | undefined {
  const { catalogue } = registry;
  const versions = RESOURCES.map((resource) => {
    const kind = catalogue.find(resource);
    return kind && !isReview(kind) ? registry.lastChangeOf(kind) : 0;
  });
  if (versions.includes(undefined)) return undefined;
  const custom = catalogue.listed.flatMap((one) => (one.custom ? [one.group, one.version] : []));
  return [...versions, catalogue.whole === undefined, ...custom].join(" ");
}
