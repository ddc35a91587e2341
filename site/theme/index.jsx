/** Rspress' theme with Pagefind's search. Rspress' own search finds only exact phrases. */
export * from "@rspress/core/theme-original";

/** Pagefind fills these elements, so React must not own them. */
const ELEMENTS = {
  __html:
    "<pagefind-modal-trigger hide-shortcut></pagefind-modal-trigger><pagefind-modal></pagefind-modal>",
};

export function Search() {
  return (
    <div style={{ display: "flex" }} dangerouslySetInnerHTML={ELEMENTS} suppressHydrationWarning />
  );
}
