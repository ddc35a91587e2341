/** The apps, each with its state, addresses, workloads and release. */
import { useSignal } from "@preact/signals";
import { formatCount } from "@sagong/base";
import type { App } from "@sagong/insight/status";
import { Rocket } from "lucide-preact";
import type { JSX } from "preact";
import { tableLink } from "../route.ts";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { EmptyState } from "../ui/empty-state.tsx";
import { StateMark } from "../ui/state-mark.tsx";
import { Time } from "../ui/time.tsx";
import { SubjectLink } from "./subject-link.tsx";

const SHOWN_APPS = 10;
const SHOWN_WORKLOADS = 6;
const SHOWN_ADDRESSES = 2;

export function AppList({ apps }: { readonly apps: readonly App[] }): JSX.Element {
  const limit = useSignal(SHOWN_APPS);
  const hidden = apps.length - limit.value;
  const more = hidden > 0 && (
    <Button variant="quiet" isSmall onClick={() => (limit.value *= 4)}>
      {formatCount(hidden, "more app")}
    </Button>
  );
  return (
    <Card title="Apps" actions={more} isFlush>
      {apps.length === 0 && (
        <EmptyState icon={Rocket} title="No app runs here yet">
          Start one with <code>sagong dev</code> or <code>sagong apply -f FILE</code>.
        </EmptyState>
      )}
      <ul class="overview-list">
        {apps.slice(0, limit.value).map((app) => (
          <AppRow key={`${app.namespace} ${app.name}`} app={app} />
        ))}
      </ul>
    </Card>
  );
}

function AppRow({ app }: { readonly app: App }): JSX.Element {
  const { name, namespace, state, addresses, workloads, pods, release, chart } = app;
  const hidden = workloads.length - SHOWN_WORKLOADS;
  return (
    <li class="app">
      <StateMark state={state} />
      <div class="app-name">
        <a href={tableLink("pods", { namespace })}>{name}</a>
        {addresses.slice(0, SHOWN_ADDRESSES).map(({ text, subject }) => (
          <SubjectLink key={text} class="dim" subject={subject}>
            {text}
          </SubjectLink>
        ))}
      </div>
      <div class="chips">
        {workloads.slice(0, SHOWN_WORKLOADS).map((one) => (
          <SubjectLink key={`${one.type} ${one.name}`} class="chip" subject={one}>
            <StateMark state={one.state} />
            {one.name}
          </SubjectLink>
        ))}
        {hidden > 0 && <span class="dim">and {hidden} more</span>}
      </div>
      <div class="app-release">
        <span>{`${pods.ready} of ${formatCount(pods.wanted, "pod")}`}</span>
        <span class="dim" title={release && `by ${release.author}`}>
          {release ? (
            <>
              release {release.number}, <Time atMs={Date.parse(release.startedAt)} />
            </>
          ) : (
            chart
          )}
        </span>
      </div>
    </li>
  );
}
