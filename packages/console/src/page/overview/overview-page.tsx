/** The start page: the state in one line, each incident with its cause, the apps, and the latest changes. */
import { formatCount } from "@sagong/base";
import type { ClusterStatus } from "@sagong/insight/status";
import { LayoutDashboard } from "lucide-preact";
import type { JSX } from "preact";
import { past } from "../past.ts";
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

interface OverviewProps {
  /** Default: the whole cluster. */
  readonly namespace: string | undefined;
}

export function OverviewPage({ namespace }: OverviewProps): JSX.Element {
  const isNow = !past.value;
  const { output: status, error } = useCall("status", { namespace });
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
        {isNow && <StoreProblems />}
        {!status && <Loading lines={4} error={error} />}
        {status && <Incidents status={status} />}
        {isNow && namespace === undefined && <MachineUsage />}
        <div class="overview-columns">
          <div>
            {status && <AppList apps={status.apps} />}
            <ObjectCounts namespace={namespace} />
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
