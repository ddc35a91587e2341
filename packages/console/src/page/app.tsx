/**
 * The console's layout: the cluster at the top, the object types at the side, and the current page.
 */
import { signal, useSignal } from "@preact/signals";
import type { JSX } from "preact";
import type { ClusterSummary, ObjectType } from "../protocol/calls.js";
import { pluralOf } from "../table/plural-of.js";
import { ErrorNote } from "./error-note.js";
import { Navigation } from "./frame/navigation.js";
import { TimeControl } from "./frame/time-control.js";
import { ObjectPage } from "./object/object-page.js";
import { OverviewPage } from "./overview/overview-page.js";
import { past } from "./past.js";
import { OVERVIEW, route, STORE, TIMELINE } from "./route.js";
import { call } from "./session.js";
import { SignInHelp } from "./sign-in-help.js";
import { StorePage } from "./store/store-page.js";
import { connectionState } from "./stream.js";
import { TablePage } from "./table/table-page.js";
import { TerminalDock } from "./terminal/terminal-dock.js";
import { TimelinePage } from "./timeline/timeline-page.js";

const cluster = signal<ClusterSummary | undefined>(undefined);
const types = signal<readonly ObjectType[]>([]);
const failure = signal<unknown>(undefined);

/** Reads the data of the frame. Call it once. */
export async function loadFrameData(): Promise<void> {
  try {
    [cluster.value, types.value] = await Promise.all([call("cluster", {}), call("types", {})]);
  } catch (error) {
    failure.value = error;
  }
}

export function App(): JSX.Element {
  const isMenuOpen = useSignal(false);
  if (connectionState.value === "signed-out") return <SignInHelp />;
  const { type, object, settings } = route.value;
  /** Whether there is an API server. Otherwise the console shows only a store. */
  const hasObjects = cluster.value?.server !== "";
  const known = types.value.find((one) => one.type === type);
  const title = known ? pluralOf(known.kind) : type;
  return (
    <div class={`frame ${isMenuOpen.value ? "with-menu" : ""}`}>
      <header>
        {hasObjects && (
          <button
            type="button"
            class="menu"
            aria-expanded={isMenuOpen.value}
            onClick={() => (isMenuOpen.value = !isMenuOpen.value)}
          >
            Menu
          </button>
        )}
        <a class="brand" href="#/">
          Sagong
        </a>
        {connectionState.value === "lost" && (
          <p role="alert">The console does not answer. Is `sagong console` still running?</p>
        )}
        {hasObjects && <TimeControl />}
        {hasObjects && cluster.value && <ClusterFacts cluster={cluster.value} />}
      </header>
      <div class="side" onClick={() => (isMenuOpen.value = false)}>
        {hasObjects && <Navigation types={types.value} current={type} />}
      </div>
      <main>
        <ErrorNote error={failure.value} />
        {type === OVERVIEW && hasObjects ? (
          <OverviewPage key={past.value?.revision} types={types.value} settings={settings} />
        ) : type === TIMELINE && hasObjects ? (
          <TimelinePage settings={settings} />
        ) : type === STORE || !hasObjects ? (
          <StorePage settings={settings} />
        ) : object ? (
          <ObjectPage
            key={JSON.stringify([type, object, past.value])}
            place={{ type, ...object }}
            typeTitle={title}
          />
        ) : (
          <TablePage
            key={JSON.stringify([type, past.value])}
            type={type}
            title={title}
            isNamespaced={known?.isNamespaced ?? false}
            settings={settings}
          />
        )}
        <TerminalDock />
      </main>
    </div>
  );
}

function ClusterFacts({ cluster: one }: { readonly cluster: ClusterSummary }): JSX.Element {
  return (
    <p class="cluster" title={one.version}>
      {one.user} at {one.server.replace(/^https?:\/\//, "")}
    </p>
  );
}
