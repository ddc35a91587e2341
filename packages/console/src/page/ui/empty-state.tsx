import type { LucideIcon } from "lucide-preact";
import type { ComponentChildren, JSX } from "preact";
import { Icon } from "./icon.tsx";

export interface EmptyStateProps {
  readonly icon: LucideIcon;
  readonly title: string;
  /** A sentence that says what to do. */
  readonly children?: ComponentChildren;
  readonly actions?: ComponentChildren;
}

/** Takes the place of a list that has no entries. */
export function EmptyState({ icon, title, children, actions }: EmptyStateProps): JSX.Element {
  return (
    <div class="empty-state">
      <span class="empty-state-icon">
        <Icon of={icon} size={20} />
      </span>
      <strong role="status">{title}</strong>
      {children !== undefined && <p>{children}</p>}
      {actions !== undefined && <div class="button-row">{actions}</div>}
    </div>
  );
}
