/** Columns that several kinds share, with kubectl's texts. */
import type { LabelSelector } from "../gen/meta-v1.ts";
import { ageOf } from "../meta/duration.ts";
import type { KubeObject } from "../resource.ts";
import { selectorText } from "../selectors/label-selector.ts";
import type { Column } from "./kind-definition.ts";

type Cell<T extends KubeObject> = Column<T>["cell"];

export function column<T extends KubeObject>(name: string, cell: Cell<T>): Column<T> {
  return { name, type: "string", priority: 0, cell };
}

/** A column that only `-o wide` shows. */
export function wideColumn<T extends KubeObject>(name: string, cell: Cell<T>): Column<T> {
  return { name, type: "string", priority: 1, cell };
}

export function integerColumn<T extends KubeObject>(name: string, cell: Cell<T>): Column<T> {
  return { name, type: "integer", priority: 0, cell };
}

export function booleanColumn<T extends KubeObject>(name: string, cell: Cell<T>): Column<T> {
  return { name, type: "boolean", priority: 0, cell };
}

export const NAME: Column<KubeObject> = column("Name", ({ metadata }) => metadata.name ?? "");

export const AGE: Column<KubeObject> = column("Age", ({ metadata }, nowMs) =>
  ageOf(metadata.creationTimestamp, nowMs),
);

/** The default column for kinds that define no columns. */
export const CREATED_AT: Column<KubeObject> = {
  name: "Created At",
  type: "date",
  priority: 0,
  cell: ({ metadata }) => metadata.creationTimestamp ?? "",
};

export function listText(values: readonly string[]): string {
  return values.length === 0 ? "<none>" : values.join(",");
}

/** A label selector as text, sorted by key. */
export function labelsText(labels: Readonly<Record<string, string>> | undefined): string {
  return selectorText({ matchLabels: labels }) || "<none>";
}

const MAX_SHOWN = 3;

/** Shows the first three items and a count of the rest. */
export function abbreviatedListText(items: readonly string[], none: string): string {
  if (items.length === 0) return none;
  const shown = items.slice(0, MAX_SHOWN).join(",");
  return items.length > MAX_SHOWN ? `${shown} + ${items.length - MAX_SHOWN} more...` : shown;
}

interface WithPodTemplate extends KubeObject {
  readonly spec?:
    | {
        readonly selector?: LabelSelector | undefined;
        readonly template?: Template | undefined;
      }
    | undefined;
}

interface Template {
  readonly spec?:
    | {
        readonly containers: readonly {
          readonly name: string;
          readonly image?: string | undefined;
        }[];
      }
    | undefined;
}

/**
 * Columns for workload controllers. They show the pods' containers and images, and the selector.
 */
export const TEMPLATE_COLUMNS: readonly Column<WithPodTemplate>[] = [
  wideColumn("Containers", ({ spec }) =>
    listText((spec?.template?.spec?.containers ?? []).map(({ name }) => name)),
  ),
  wideColumn("Images", ({ spec }) =>
    listText((spec?.template?.spec?.containers ?? []).map(({ image }) => image ?? "")),
  ),
  wideColumn("Selector", ({ spec }) => selectorText(spec?.selector ?? {}) || "<none>"),
];
