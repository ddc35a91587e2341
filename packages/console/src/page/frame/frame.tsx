/** The frame around all pages: a header, the menu at the side, and the page. */
import { useSignal } from "@preact/signals";
import { Menu as MenuIcon, Unplug, X } from "lucide-preact";
import type { ComponentChildren, JSX } from "preact";
import { useEffect } from "preact/hooks";
import { ErrorNote } from "../error-note.tsx";
import { past } from "../past.ts";
import { route } from "../route.ts";
import { SearchButton } from "../search/search-button.tsx";
import { connectionState } from "../stream.ts";
import { Button } from "../ui/button.tsx";
import { Icon } from "../ui/icon.tsx";
import { frameFailure, hasHistory, hasObjects } from "../frame-data.ts";
import { Navigation } from "./navigation.tsx";
import { TimeControl } from "./time-control.tsx";

export function Frame({ children }: { readonly children: ComponentChildren }): JSX.Element {
  /** On a phone, the menu takes the place of the page. */
  const isMenuOpen = useSignal(false);
  const closeMenu = (): void => {
    isMenuOpen.value = false;
  };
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
        <a class="brand" href="#/">
          <span class="logo" />
          Sagong
        </a>
        {hasObjects.value && <SearchButton />}
        {hasHistory.value && <TimeControl />}
      </header>
      {hasObjects.value && <Navigation onChoose={closeMenu} />}
      <main class={past.value ? "past" : undefined}>
        {isMenuOpen.value && <h1 class="hidden menu-title">Menu</h1>}
        {connectionState.value === "lost" ? (
          <LostConnection />
        ) : (
          <ErrorNote error={frameFailure.value} />
        )}
        {children}
      </main>
    </div>
  );
}

/** The page stays, so that an edit or a shell survives the interruption. */
function LostConnection(): JSX.Element {
  return (
    <div class="lost-connection" role="alert">
      <Icon of={Unplug} />
      <p>
        <strong>The console does not answer.</strong> Is <code>sagong console</code> still running?
        This page is out of date, and connects again by itself.
      </p>
    </div>
  );
}
