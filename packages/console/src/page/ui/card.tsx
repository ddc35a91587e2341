import type { LucideIcon } from "lucide-preact";
import type { ComponentChildren, JSX } from "preact";
import { useId } from "preact/hooks";
import { Icon } from "./icon.tsx";

export interface CardProps {
  /** With a title, the card is a named region. Titles must differ within a page. */
  readonly title?: ComponentChildren;
  readonly icon?: LucideIcon | undefined;
  /** Shown at the right of the title. */
  readonly actions?: ComponentChildren;
  readonly tone?: "bad" | undefined;
  /** Removes the padding, for lists and tables that reach the border. */
  readonly isFlush?: boolean | undefined;
  readonly class?: string | undefined;
  readonly children: ComponentChildren;
}

export function Card(props: CardProps): JSX.Element {
  const { title, icon, actions, tone = "", isFlush, class: own = "", children } = props;
  const id = useId();
  return (
    <section class={`card ${tone} ${own}`} aria-labelledby={title === undefined ? undefined : id}>
      {title !== undefined && (
        <div class="card-head">
          {icon && <Icon of={icon} />}
          <h2 id={id}>{title}</h2>
          {actions}
        </div>
      )}
      <div class={`card-body ${isFlush ? "flush" : ""}`}>{children}</div>
    </section>
  );
}
