/** A menu of actions. It is a popover, so no scrolling area cuts it off. */
import { useSignal } from "@preact/signals";
import { Ellipsis, type LucideIcon } from "lucide-preact";
import type { ComponentChildren, JSX } from "preact";
import { useId, useRef } from "preact/hooks";
import { Button } from "./button.tsx";
import { Icon } from "./icon.tsx";
import { moveFocus } from "./move-focus.ts";

export interface MenuItem {
  readonly title: string;
  readonly icon?: LucideIcon | undefined;
  readonly isDangerous?: boolean | undefined;
  readonly isDisabled?: boolean | undefined;
  readonly onChoose: () => void;
}

export interface MenuProps {
  /** Name of the menu, such as "More actions". */
  readonly label: string;
  readonly items: readonly MenuItem[];
  /** Default: three dots. */
  readonly icon?: LucideIcon | undefined;
  readonly isSmall?: boolean | undefined;
  /** Text of the button. Default: only the icon. */
  readonly children?: ComponentChildren;
}

const GAP_PX = 4;

/** A button that opens a list of actions. The browser closes it on Escape or a click outside. */
export function Menu({ label, items, icon = Ellipsis, isSmall, children }: MenuProps): JSX.Element {
  const id = useId();
  const list = useRef<HTMLDivElement>(null);
  const isOpen = useSignal(false);
  const toggle = (event: MouseEvent): void => {
    event.preventDefault();
    if (!list.current?.togglePopover()) return;
    placeBeside(list.current, event.currentTarget as Element);
    list.current.querySelector<HTMLElement>("button:enabled")?.focus();
  };
  return (
    <>
      <Button
        icon={icon}
        isSmall={isSmall}
        label={children === undefined ? label : undefined}
        aria-haspopup="menu"
        aria-expanded={isOpen.value}
        popovertarget={id}
        onClick={toggle}
      >
        {children}
      </Button>
      <div
        ref={list}
        id={id}
        class="menu-list"
        role="menu"
        aria-label={label}
        popover="auto"
        onToggle={({ newState }) => (isOpen.value = newState === "open")}
        onKeyDown={(event) => {
          if (event.key === "Tab") list.current?.hidePopover();
          else moveFocus(event, "ArrowUp", "ArrowDown");
        }}
      >
        {items.map((item) => (
          <button
            key={item.title}
            type="button"
            role="menuitem"
            class={item.isDangerous ? "danger" : undefined}
            disabled={item.isDisabled ?? false}
            onClick={() => {
              list.current?.hidePopover();
              item.onChoose();
            }}
          >
            {item.icon && <Icon of={item.icon} />}
            {item.title}
          </button>
        ))}
      </div>
    </>
  );
}

/** Places the list below the button, or above it if there is no room. */
function placeBeside(list: HTMLElement, button: Element): void {
  const { top, bottom, right } = button.getBoundingClientRect();
  const fitsBelow = bottom + GAP_PX + list.offsetHeight <= innerHeight;
  list.style.top = `${fitsBelow ? bottom + GAP_PX : Math.max(0, top - GAP_PX - list.offsetHeight)}px`;
  list.style.left = `${Math.max(GAP_PX, right - list.offsetWidth)}px`;
}
