/** Tables (meta.k8s.io) with one row per object and the columns of its kind. */
import type { Column } from "../kinds/kind-definition.ts";
import type { KubeObject } from "../resource.ts";

export interface TableOptions {
  readonly columns: readonly Column<KubeObject>[];
  readonly nowMs: number;
  readonly listed?: () => readonly KubeObject[];
  readonly includeObject: "None" | "Metadata" | "Object";
  readonly resourceVersion: string | undefined;
  readonly continue?: string | undefined;
  readonly remainingItemCount?: number | undefined;
  /** The requested version of meta.k8s.io. */
  readonly version: string;
}

/** Creates a Table. */
export function tableOf(
  objects: readonly KubeObject[],
  options: TableOptions,
): Record<string, unknown> {
  const { columns } = options;
  return {
    kind: "Table",
    apiVersion: `meta.k8s.io/${options.version}`,
    metadata: {
      ...(options.resourceVersion === undefined
        ? {}
        : { resourceVersion: options.resourceVersion }),
      ...(options.continue ? { continue: options.continue } : {}),
      ...(options.remainingItemCount === undefined
        ? {}
        : { remainingItemCount: options.remainingItemCount }),
    },
    columnDefinitions: columns.map((column) => ({
      name: column.name,
      type: column.type,
      format: column.name === "Name" ? "name" : "",
      description: "",
      priority: column.priority,
    })),
    rows: objects.map((object) => rowOf(object, options)),
  };
}

export function rowOf(object: KubeObject, options: TableOptions): Record<string, unknown> {
  const { columns, nowMs, includeObject, version } = options;
  const cells = columns.map((column) => column.cell(object, nowMs, options.listed));
  if (includeObject === "None") return { cells };
  return { cells, object: includeObject === "Object" ? object : partialMetadata(object, version) };
}

export function partialMetadata(object: KubeObject, version = "v1"): Record<string, unknown> {
  return {
    kind: "PartialObjectMetadata",
    apiVersion: `meta.k8s.io/${version}`,
    metadata: object.metadata,
  };
}
