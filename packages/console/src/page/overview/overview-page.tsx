/** The start page, for an engineer on call: lists all current problems. */
import type { JSX } from "preact";
import type { ObjectType } from "../../protocol/calls.js";
import { past } from "../past.js";
import { type Route, tableLink, TIMELINE } from "../route.js";
import { NamespaceChoice } from "../table/namespace-choice.js";
import { DeletedObjects } from "./deleted-objects.js";
import { StoreProblems } from "./store-troubles.js";
import { UnhealthyObjects } from "./unhealthy-objects.js";

/** Types are ordered from cause to effect: nodes, then workloads, then pods. */
const TYPES: readonly string[] = [
  "nodes",
  "namespaces",
  "deployments.apps",
  "statefulsets.apps",
  "daemonsets.apps",
  "jobs.batch",
  "persistentvolumeclaims",
  "pods",
];

interface OverviewPageProps extends Pick<Route, "settings"> {
  readonly types: readonly ObjectType[];
}

export function OverviewPage({ types, settings }: OverviewPageProps): JSX.Element {
  const { namespace } = settings;
  const known = new Map(types.map((one) => [one.type, one]));
  return (
    <article class="object overview">
      <div class="tools">
        <h1>Overview</h1>
        <span class="gap" />
        <NamespaceChoice namespace={namespace} />
      </div>
      {!past.value && <StoreProblems />}
      {TYPES.map((type) => {
        const one = known.get(type);
        const place = one?.isNamespaced ? namespace : undefined;
        return one && <UnhealthyObjects key={type} object={one} namespace={place} />;
      })}
      {!past.value && <DeletedObjects namespace={namespace} />}
      {!past.value && (
        <p>
          <a href={tableLink(TIMELINE)}>What changed in the last hour, and who did it</a>
        </p>
      )}
    </article>
  );
}
