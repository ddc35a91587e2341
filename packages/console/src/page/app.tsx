/** Chooses the page for the current address, and puts it into the frame. */
import type { JSX } from "preact";
import { pluralOf } from "../table/plural-of.ts";
import { Frame } from "./frame/frame.tsx";
import { hasObjects, types } from "./frame-data.ts";
import { ObjectPage } from "./object/object-page.tsx";
import { OverviewPage } from "./overview/overview-page.tsx";
import { past } from "./past.ts";
import { OVERVIEW, route, STORE, TIMELINE } from "./route.ts";
import { SignInHelp } from "./sign-in-help.tsx";
import { StorePage } from "./store/store-page.tsx";
import { connectionState } from "./stream.ts";
import { EVENT_TYPES, EventsPage } from "./table/events-page.tsx";
import { TablePage } from "./table/table-page.tsx";
import { TerminalDock } from "./terminal/terminal-dock.tsx";
import { TimelinePage } from "./timeline/timeline-page.tsx";

export function App(): JSX.Element {
  if (connectionState.value === "signed-out")
    return <SignInHelp reason="the console has restarted" />;
  return (
    <Frame>
      <CurrentPage />
      <TerminalDock />
    </Frame>
  );
}

function CurrentPage(): JSX.Element {
  const { type, object, settings } = route.value;
  if (type === STORE || !hasObjects.value) return <StorePage settings={settings} />;
  if (type === OVERVIEW) {
    return <OverviewPage key={past.value?.revision} types={types.value} settings={settings} />;
  }
  if (type === TIMELINE) return <TimelinePage settings={settings} />;
  const known = types.value.find((one) => one.type === type);
  const title = known ? pluralOf(known.kind) : type;
  const key = JSON.stringify([type, object, past.value]);
  if (object) return <ObjectPage key={key} place={{ type, ...object }} typeTitle={title} />;
  const Page = EVENT_TYPES.includes(type) ? EventsPage : TablePage;
  const isNamespaced = known?.isNamespaced ?? false;
  return (
    <Page key={key} type={type} title={title} isNamespaced={isNamespaced} settings={settings} />
  );
}
