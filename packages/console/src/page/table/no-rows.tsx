/** Takes the place of a table's rows while there are none, and says what to do. */
import { CircleCheck, SearchX } from "lucide-preact";
import type { JSX } from "preact";
import { parseSearch } from "../../table/search.ts";
import { CREATE_ACTION } from "../actions/actions.ts";
import { startAction } from "../actions/start-action.tsx";
import { past } from "../past.ts";
import { changeSettings } from "../route.ts";
import { Button } from "../ui/button.tsx";
import { EmptyState } from "../ui/empty-state.tsx";
import { kindIcon } from "../ui/kind-icon.ts";
import { Loading } from "../ui/loading.tsx";
import { queryOf, type TablePageProps } from "./table-header.tsx";
import type { TableContent } from "../use-table.ts";

/** Says what the objects of a type are for. */
const PURPOSES: ReadonlyMap<string, string> = new Map([
  ["pods", "Pods run containers. Create a deployment, and it starts them."],
  [
    "deployments.apps",
    "A deployment keeps the pods of an app running, and replaces them step by step.",
  ],
  [
    "statefulsets.apps",
    "A stateful set gives each pod a lasting name and its own volume, as databases need.",
  ],
  ["daemonsets.apps", "A daemon set runs one pod on each node."],
  ["jobs.batch", "A job runs pods until their work is done."],
  ["cronjobs.batch", "A cron job starts jobs on a schedule."],
  ["services", "A service gives a group of pods one name and one address."],
  ["ingresses.networking.k8s.io", "An ingress leads requests for a host name to a service."],
  [
    "networkpolicies.networking.k8s.io",
    "A network policy limits which connections a pod accepts and opens.",
  ],
  ["secrets", "A secret holds passwords and keys for pods."],
  ["persistentvolumeclaims", "A claim requests storage that outlasts its pod."],
  ["persistentvolumes", "A volume usually appears when a pod uses a claim."],
  ["events", "Events report what happens to objects. They usually expire after an hour."],
]);

export function NoRows(
  props: TablePageProps & { readonly content: TableContent | undefined },
): JSX.Element {
  const { type, title, isNamespaced, content } = props;
  const { search, namespace } = queryOf(props);
  if (!content || content.isLoading) return <Loading lines={8} />;
  const things = /^.[A-Z]/.test(title) ? title : title.toLowerCase();
  if (content.total > 0) {
    const showAll = (
      <Button onClick={() => changeSettings({ search: "", state: "" })}>Show all</Button>
    );
    if (search === "")
      return <EmptyState icon={CircleCheck} title="Nothing needs attention" actions={showAll} />;
    return (
      <EmptyState
        icon={SearchX}
        title={parseSearch(search).fault ?? `None of the ${content.total} objects match`}
        actions={showAll}
      >
        The filter looks at names, namespaces and all other cells. For labels, type a selector such
        as <code>app=web</code>.
      </EmptyState>
    );
  }
  const isNarrowed = isNamespaced && namespace !== undefined;
  const actions = (
    <>
      {!past.value && type !== "events" && (
        <Button icon={CREATE_ACTION.icon} onClick={() => startAction(CREATE_ACTION, [])}>
          {CREATE_ACTION.title}
        </Button>
      )}
      {isNarrowed && (
        <Button onClick={() => changeSettings({ namespace: "" })}>Show all namespaces</Button>
      )}
    </>
  );
  return (
    <EmptyState
      icon={kindIcon(type)}
      title={`No ${things} in ${isNarrowed ? `the namespace ${namespace}` : "the cluster"}`}
      actions={actions}
    >
      {PURPOSES.get(type) ?? "New ones appear here at once."}
    </EmptyState>
  );
}
