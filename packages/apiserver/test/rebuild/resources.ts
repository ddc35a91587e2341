/**
 * The resources and names that the generated requests use. There are only a few, so that requests
 * often hit the same object.
 */
import { type Random, randomBelow } from "@sagong/base";

export interface TestResource {
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
  /** Prefix of its keys in the store. */
  readonly prefix: string;
}

export interface Target {
  readonly resource: TestResource;
  /** Undefined for a namespace. */
  readonly namespace: string | undefined;
  readonly name: string;
}

function builtIn(kind: string, plural: string): TestResource {
  return { apiVersion: "v1", kind, plural, prefix: `/registry/${plural}/` };
}

export const CONFIG_MAPS: TestResource = builtIn("ConfigMap", "configmaps");
/** Events have a TTL. */
export const EVENTS: TestResource = builtIn("Event", "events");
export const NAMESPACES: TestResource = builtIn("Namespace", "namespaces");
export const WIDGETS: TestResource = {
  apiVersion: "example.com/v1",
  kind: "Widget",
  plural: "widgets",
  prefix: "/registry/example.com/widgets/",
};
/** Leases have no history, so no check reads them. Transactions may contain them. */
export const LEASES: TestResource = {
  ...builtIn("Lease", "leases"),
  apiVersion: "coordination.k8s.io/v1",
};
export const CHECKED: readonly TestResource[] = [CONFIG_MAPS, WIDGETS, EVENTS, NAMESPACES];

/** Each name is a prefix of the next. Only the last namespace is ever deleted. */
export const NAMESPACE_NAMES: readonly string[] = ["n", "n-2"];
const NAMES = ["a", "a-b", "a-b.c"];

export function pick<T>(random: Random, items: readonly T[]): T {
  const item = items[randomBelow(random, items.length)];
  if (item === undefined) throw new Error("Cannot pick from an empty list");
  return item;
}

export function pickTarget(
  random: Random,
  resource: TestResource = pick(random, [CONFIG_MAPS, CONFIG_MAPS, WIDGETS, EVENTS]),
): Target {
  return { resource, namespace: pick(random, NAMESPACE_NAMES), name: pick(random, NAMES) };
}

export function collectionPath({ apiVersion, plural }: TestResource, namespace?: string): string {
  const root = apiVersion === "v1" ? "/api/v1" : `/apis/${apiVersion}`;
  return `${root}${namespace === undefined ? "" : `/namespaces/${namespace}`}/${plural}`;
}

export function objectPath({ resource, namespace, name }: Target): string {
  return `${collectionPath(resource, namespace)}/${name}`;
}

export function storeKey({ resource, namespace, name }: Target): string {
  return `${resource.prefix}${namespace === undefined ? "" : `${namespace}/`}${name}`;
}

export function targetOf(resource: TestResource, key: string): Target {
  const [name = "", namespace] = key.slice(resource.prefix.length).split("/").toReversed();
  return { resource, namespace, name };
}
