/** Counts the objects of the main types, and the unhealthy ones among them. The counts are live. */
import type { JSX } from "preact";
import type { ObjectType } from "../../protocol/calls.ts";
import { pluralOf } from "../../table/plural-of.ts";
import { types } from "../frame-data.ts";
import { tableLink } from "../route.ts";
import { useTable } from "../use-table.ts";
import { Icon } from "../ui/icon.tsx";
import { kindIcon } from "../ui/kind-icon.ts";

const TYPES: readonly string[] = ["nodes", "deployments.apps", "pods", "persistentvolumeclaims"];
const SHORT_TITLES: Readonly<Record<string, string>> = { PersistentVolumeClaim: "Claims" };

interface ObjectCountsProps {
  /** Default: all namespaces. */
  readonly namespace: string | undefined;
}

export function ObjectCounts({ namespace }: ObjectCountsProps): JSX.Element {
  const shown = TYPES.flatMap((type) => types.value.find((one) => one.type === type) ?? []);
  return (
    <section class="object-counts" aria-label="Objects">
      {shown
        .filter(({ isNamespaced }) => isNamespaced || namespace === undefined)
        .map((one) => (
          <ObjectCount key={one.type} of={one} namespace={namespace} />
        ))}
    </section>
  );
}

interface ObjectCountProps extends Pick<ObjectCountsProps, "namespace"> {
  readonly of: ObjectType;
}

function ObjectCount({ of: { type, kind }, namespace }: ObjectCountProps): JSX.Element {
  const query = { type, namespace, search: "", isTroubleOnly: true, first: 0, count: 0 };
  const { output, error: problem } = useTable(query);
  const { total = 0, troubled = 0 } = output ?? {};
  const isKnown = output?.isLoading === false;
  const settings = { namespace: namespace ?? "", state: troubled > 0 ? "unhealthy" : "" };
  return (
    <a class="card object-count" href={tableLink(type, settings)} title={problem}>
      <span class="dim">
        <Icon of={kindIcon(kind)} size={14} />
        {SHORT_TITLES[kind] ?? pluralOf(kind)}
      </span>
      <strong>{isKnown ? total : "–"}</strong>
      {isKnown && troubled > 0 && <span class="badge failing">{troubled} unhealthy</span>}
      {problem !== undefined && <span class="badge">not readable</span>}
    </a>
  );
}
