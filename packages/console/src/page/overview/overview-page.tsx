/** The start page: the state in one line, each incident with its cause, the apps, and the latest changes. */
import { useSignal } from "@preact/signals";
import { formatCount } from "@sagong/base";
import type { ClusterStatus } from "@sagong/insight/status";
import { LayoutDashboard } from "lucide-preact";
import type { JSX } from "preact";
import type { ObjectType } from "../../protocol/calls.ts";
import { tick } from "../clock.ts";
import { ErrorNote } from "../error-note.tsx";
import { past } from "../past.ts";
import type { Route } from "../route.ts";
import { NamespaceChoice } from "../namespace-choice.tsx";
import { Loading } from "../ui/loading.tsx";
import { PageHeader } from "../ui/page-header.tsx";
import { StateBadge } from "../ui/state-mark.tsx";
import { useCall } from "../use-call.ts";
import { AppList } from "./app-list.tsx";
import { DeletedObjects } from "./deleted-objects.tsx";
import { Incidents } from "./incidents.tsx";
import { LatestChanges } from "./latest-changes.tsx";
import { MachineUsage } from "./machine-usage.tsx";
import { ObjectCounts } from "./object-counts.tsx";
import { StoreProblems } from "./store-troubles.tsx";

const REFRESH_MS = 2_000;

interface OverviewPageProps extends Pick<Route, "settings"> {
  readonly types: readonly ObjectType[];
}

export function OverviewPage({ types, settings }: OverviewPageProps): JSX.Element {
  const { namespace } = settings;
  return <Overview key={namespace} types={types} namespace={namespace} />;
}

interface OverviewProps extends Pick<OverviewPageProps, "types"> {
  /** Default: the whole cluster. */
  readonly namespace: string | undefined;
}

function Overview({ types, namespace }: OverviewProps): JSX.Element {
  const isNow = !past.value;
  const undos = useSignal(0);
  const version = isNow ? Math.floor(tick.value / REFRESH_MS) + undos.value : 0;
  const { output: status, error } = useCall("status", { namespace }, version).value;
  // The history costs the server a dozen requests, which would delay the incidents.
  const showsHistory = isNow && (status !== undefined || error !== undefined);
  return (
    <div class="page-body overview">
      <PageHeader
        title="Overview"
        icon={LayoutDashboard}
        status={status && <Headline status={status} />}
      >
        <NamespaceChoice namespace={namespace} />
      </PageHeader>
      <div class="page-content">
        <ErrorNote error={error} />
        {isNow && <StoreProblems />}
        {!status && error === undefined && <Loading lines={4} />}
        {status && <Incidents status={status} onUndo={() => undos.value++} />}
        {isNow && namespace === undefined && <MachineUsage />}
        <div class="overview-columns">
          <div>
            {status && <AppList apps={status.apps} />}
            <ObjectCounts types={types} namespace={namespace} />
            {showsHistory && <DeletedObjects namespace={namespace} />}
          </div>
          {showsHistory && <LatestChanges namespace={status?.namespace ?? namespace} />}
        </div>
        {status?.state === "healthy" && <p class="dim">Not examined: {status.notExamined}.</p>}
        {status?.unchecked.map((text) => (
          <p key={text} class="dim">
            Not checked: {text}
          </p>
        ))}
      </div>
    </div>
  );
}

function Headline({ status }: { readonly status: ClusterStatus }): JSX.Element {
  const { state, incidents, progressing, unchecked, doubts = [] } = status;
  const words = {
    failing: formatCount(incidents.length, "incident"),
    progressing: `${formatCount(progressing.length, "object")} on the way`,
    healthy: unchecked.length + doubts.length > 0 ? "No problem found" : "All healthy",
  };
  return (
    <span role="status">
      <StateBadge state={state}>{words[state]}</StateBadge>
    </span>
  );
}
