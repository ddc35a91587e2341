/** Keys that work everywhere on the page. */
import { toggleSearch } from "./search/search-button.tsx";

/** Ctrl-K and Cmd-K open the search over everything. `/` goes to the search field of the page. */
export function listenToKeys(): void {
  addEventListener("keydown", (event) => {
    // The terminal and the editor keep the keys that they handle: Ctrl-K cuts a line there.
    if (event.key === "k" && (event.ctrlKey || event.metaKey) && !event.defaultPrevented) {
      event.preventDefault();
      return toggleSearch();
    }
    const isTyping = (event.target as Element).matches(
      "input, textarea, select, [contenteditable]",
    );
    if (isTyping || event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.key !== "/" || document.querySelector("dialog[open]")) return;
    const search = document.querySelector<HTMLInputElement>("main input[type=search]");
    if (!search) return;
    event.preventDefault();
    search.select();
  });
}
