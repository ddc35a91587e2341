/** Chooses the page for the current address, and puts it into the frame. */
import type { JSX } from "preact";
import type { PageName } from "../protocol/pages.ts";
import { pluralOf } from "../table/plural-of.ts";
import { Frame } from "./frame/frame.tsx";
import { hasObjects, types } from "./frame-data.ts";
import { ObjectPage } from "./object/object-page.tsx";
import { OverviewPage } from "./overview/overview-page.tsx";
import { OVERVIEW, pageKey, type Route, route, STORE, TIMELINE } from "./route.ts";
import { SignInHelp } from "./sign-in-help.tsx";
import { KeyPage } from "./store/key-page.tsx";
import { NewKeyPage, StorePage } from "./store/store-page.tsx";
import { isSignedOut } from "./stream.ts";
import { EVENT_TYPES, EventsPage } from "./table/events-page.tsx";
import { TablePage } from "./table/table-page.tsx";
import { TerminalDock } from "./terminal/terminal-dock.tsx";
import { TimelinePage } from "./timeline/timeline-page.tsx";
import { unsavedEditors } from "./unsaved-text.ts";

export function App(): JSX.Element {
  if (isSignedOut.value && unsavedEditors.value === 0)
    return <SignInHelp reason="the console has restarted" />;
  return (
    <Frame>
      <CurrentPage key={pageKey(route.value)} />
      <TerminalDock />
    </Frame>
  );
}

function CurrentPage(): JSX.Element {
  const { type, object, settings } = route.value;
  const known = types.value.find((one) => one.type === type);
  const title = known ? pluralOf(known.kind) : type;
  const table = { type, title, settings, isNamespaced: known?.isNamespaced ?? false };
  const { namespace, key = "", create = "" } = settings;
  const pages: Readonly<Record<PageName, JSX.Element>> = {
    overview: <OverviewPage key={namespace} namespace={namespace} />,
    timeline: <TimelinePage settings={settings} />,
    table: <TablePage {...table} />,
    events: <EventsPage {...table} />,
    object: <ObjectPage place={{ type, name: "", ...object }} typeTitle={title} />,
    store: <StorePage settings={settings} />,
    key: <KeyPage name={key} />,
    newKey: <NewKeyPage name={create} />,
  };
  return pages[pageOf(route.value)];
}

function pageOf({ type, object, settings }: Route): PageName {
  if (type === STORE || !hasObjects.value) {
    return "key" in settings ? "key" : "create" in settings ? "newKey" : "store";
  }
  if (type === OVERVIEW || type === TIMELINE) return type;
  return object ? "object" : EVENT_TYPES.includes(type) ? "events" : "table";
}
