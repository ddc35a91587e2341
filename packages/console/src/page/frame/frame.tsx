/** The frame around all pages: a header, the menu at the side, and the page. */
import { useSignal } from "@preact/signals";
import { Menu as MenuIcon, Unplug, X } from "lucide-preact";
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useLayoutEffect } from "preact/hooks";
import { ErrorNote } from "../error-note.tsx";
import { route, STORE, tableLink } from "../route.ts";
import { SearchButton } from "../search/search-button.tsx";
import { Button } from "../ui/button.tsx";
import { Icon } from "../ui/icon.tsx";
import { hasHistory, hasObjects, setFrameData } from "../frame-data.ts";
import { clockText } from "../ui/time.tsx";
import { useCall } from "../use-call.ts";
import { pageAge } from "../use-data.ts";
import { Navigation } from "./navigation.tsx";
import { TimeControl } from "./time-control.tsx";

export function Frame({ children }: { readonly children: ComponentChildren }): JSX.Element {
  /** On a phone, the menu takes the place of the page. */
  const isMenuOpen = useSignal(false);
  const closeMenu = (): void => {
    isMenuOpen.value = false;
  };
  const summary = useCall("cluster", {});
  const types = useCall("types", {});
  useLayoutEffect(() => setFrameData(summary.output, types.output), [summary, types]);
  const age = pageAge.value;
  useEffect(closeMenu, [route.value]);
  return (
    <div class={`frame ${isMenuOpen.value ? "with-menu" : ""}`}>
      <header>
        {hasObjects.value && (
          <Button
            class="menu-button"
            variant="quiet"
            icon={isMenuOpen.value ? X : MenuIcon}
            label="Menu"
            aria-expanded={isMenuOpen.value}
            onClick={() => (isMenuOpen.value = !isMenuOpen.value)}
          />
        )}
        <a class="brand" href={tableLink("")}>
          <span class="logo" />
          Sagong
        </a>
        {hasObjects.value && <SearchButton />}
        {hasHistory.value && route.value.type !== STORE && <TimeControl />}
      </header>
      {hasObjects.value && <Navigation onChoose={closeMenu} />}
      <main data-age={age.kind}>
        {isMenuOpen.value && <h1 class="hidden menu-title">Menu</h1>}
        {"reason" in age ? (
          <div class="age-note" role="alert">
            <Icon of={Unplug} />
            <p>
              <strong>
                {age.kind === "old"
                  ? `This is the state of ${clockText(age.sinceMs)}`
                  : "The state is unknown"}
                :
              </strong>{" "}
              {age.reason.replace(/(?<![.?])$/, ".")} This page tries again by itself.
            </p>
          </div>
        ) : (
          <ErrorNote error={summary.error ?? types.error} />
        )}
        {children}
      </main>
    </div>
  );
}
