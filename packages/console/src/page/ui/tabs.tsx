import type { LucideIcon } from "lucide-preact";
import type { ComponentChildren, JSX } from "preact";
import { useId } from "preact/hooks";
import { Icon } from "./icon.tsx";
import { moveFocus } from "./move-focus.ts";

export interface Tab<Id extends string = string> {
  readonly id: Id;
  readonly title: string;
  readonly icon?: LucideIcon | undefined;
  readonly count?: number | undefined;
}

export interface TabsProps<Id extends string> {
  /** Name of the list, for screen readers. */
  readonly label: string;
  readonly tabs: readonly Tab<Id>[];
  readonly current: Id;
  readonly onChoose: (id: Id) => void;
  /** Content of the current tab. */
  readonly children: ComponentChildren;
}

/** Renders two siblings: the list (`.tabs`) and the panel (`.tab-panel`). */
export function Tabs<Id extends string>(props: TabsProps<Id>): JSX.Element {
  const { label, tabs, current, onChoose, children } = props;
  const prefix = useId();
  return (
    <>
      <div
        class="tabs"
        role="tablist"
        aria-label={label}
        onKeyDown={(event) => moveFocus(event, "ArrowLeft", "ArrowRight")?.click()}
      >
        {tabs.map(({ id, title, icon, count }) => (
          <button
            key={id}
            id={`${prefix}-${id}`}
            type="button"
            role="tab"
            aria-selected={id === current}
            aria-controls={prefix}
            tabIndex={id === current ? 0 : -1}
            onClick={() => onChoose(id)}
          >
            {icon && <Icon of={icon} />}
            {title}
            {count !== undefined && <span class="badge">{count}</span>}
          </button>
        ))}
      </div>
      <div class="tab-panel" id={prefix} role="tabpanel" aria-labelledby={`${prefix}-${current}`}>
        {children}
      </div>
    </>
  );
}
