import type { LucideIcon } from "lucide-preact";
import type { ComponentChildren, JSX } from "preact";
import { Icon } from "./icon.tsx";

interface ButtonLook {
  /** `primary`: the usual action, at most one in a view. `quiet`: no border. */
  readonly variant?: "primary" | "danger" | "quiet" | undefined;
  readonly isSmall?: boolean | undefined;
  readonly icon?: LucideIcon | undefined;
  /** Name and tooltip of a button that shows only an icon. */
  readonly label?: string | undefined;
  readonly class?: string | undefined;
  readonly children?: ComponentChildren;
}

export type ButtonProps = ButtonLook & Omit<JSX.IntrinsicElements["button"], keyof ButtonLook>;

export function Button(props: ButtonProps): JSX.Element {
  const { variant: _variant, isSmall, icon, label, children, ...attributes } = props;
  return (
    <button type="button" aria-label={label} title={label} {...attributes} class={classOf(props)}>
      {icon && <Icon of={icon} size={isSmall ? 14 : 16} />}
      {children}
    </button>
  );
}

/** A link that looks like a button. */
export function LinkButton(props: ButtonLook & { readonly href: string }): JSX.Element {
  const { href, isSmall, icon, label, children } = props;
  return (
    <a href={href} aria-label={label} title={label} class={classOf(props)}>
      {icon && <Icon of={icon} size={isSmall ? 14 : 16} />}
      {children}
    </a>
  );
}

function classOf({ variant, isSmall, children, class: own }: ButtonLook): string {
  const names = ["button", variant, isSmall && "small", children === undefined && "icon-only", own];
  return names.filter(Boolean).join(" ");
}
