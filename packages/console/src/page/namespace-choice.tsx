import { Folder } from "lucide-preact";
import type { JSX } from "preact";
import { changeSettings } from "./route.ts";
import { Icon } from "./ui/icon.tsx";
import { useTable } from "./use-table.ts";

const MAX_NAMESPACES = 500;

/** Chooses the namespace of a table. Users who may not list namespaces type the name instead. */
export function NamespaceChoice({
  namespace,
}: {
  readonly namespace?: string | undefined;
}): JSX.Element {
  const { output } = useTable({
    type: "namespaces",
    search: "",
    isTroubleOnly: false,
    first: 0,
    count: MAX_NAMESPACES,
  });
  return (
    <span class="icon-field">
      <Icon of={Folder} size={14} />
      <input
        aria-label="Namespace"
        list="namespaces"
        placeholder="All namespaces"
        value={namespace ?? ""}
        onChange={({ currentTarget }) => changeSettings({ namespace: currentTarget.value.trim() })}
      />
      <datalist id="namespaces">
        {output?.rows.map(({ name }) => (
          <option key={name} value={name} />
        ))}
      </datalist>
    </span>
  );
}
