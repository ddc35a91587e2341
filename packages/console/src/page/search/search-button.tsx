import { signal } from "@preact/signals";
import { Search } from "lucide-preact";
import type { JSX } from "preact";
import { Icon } from "../ui/icon.tsx";
import { SearchDialog } from "./search-dialog.tsx";

const isOpen = signal(false);
const SHORTCUT = /Mac|iPhone|iPad/.test(navigator.userAgent) ? "⌘ K" : "Ctrl K";

export function toggleSearch(): void {
  // Another dialog may hold an unsaved edit, which a new action would replace.
  isOpen.value = !isOpen.value && !document.querySelector("dialog[open]");
}

/** Opens the search over all pages, objects and actions. */
export function SearchButton(): JSX.Element {
  return (
    <>
      <button
        type="button"
        class="search-button"
        aria-keyshortcuts="Control+K Meta+K"
        onClick={toggleSearch}
      >
        <Icon of={Search} />
        <span class="wide-only">Search objects and actions</span>
        <kbd aria-hidden="true">{SHORTCUT}</kbd>
      </button>
      {isOpen.value && <SearchDialog onClose={() => (isOpen.value = false)} />}
    </>
  );
}
