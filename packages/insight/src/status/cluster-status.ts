/** The state of a cluster or namespace at one glance, for `sagong status` and the console's overview. */
import {
  CRON_JOBS,
  DAEMON_SETS,
  DEPLOYMENTS,
  HTTP_ROUTES,
  ignoreApiError,
  INGRESSES,
  NAMESPACES,
  NODES,
  qualifiedResource,
  type Resource,
  SERVICES,
  STATEFUL_SETS,
} from "@sagong/api";
import { LOCAL_NODE_PORTS } from "@sagong/api/extensions";
import type { InquirySession } from "../inquiry/inquiry-session.ts";
import { isTransient } from "../state/answer-state.ts";
import { isUnhealthy, type ObjectState } from "../state/row-state.ts";
import type { Answer } from "../why/answer.ts";
import { type App, groupApps } from "./apps.ts";
import { groupIncidents, type Incident } from "./incidents.ts";
import { readLocalPorts } from "./ingress-urls.ts";
import { stateOf } from "./object-state.ts";
import { listVisible } from "./partial-survey.ts";
import { surveyCluster, type SurveyQuery } from "./survey.ts";
import { collectVerdicts, type Verdicts } from "./verdicts.ts";
import { findDoubts, NOT_EXAMINED } from "../why/remarks.ts";

export interface ClusterStatus {
  /** Undefined for the whole cluster. */
  readonly namespace?: string | undefined;
  readonly state: Extract<ObjectState, "healthy" | "progressing" | "failing">;
  readonly incidents: readonly Incident[];
  /** Problems that are expected to end without help, without their causes. */
  readonly progressing: readonly Answer[];
  /** Findings that may be intended, and are therefore no incidents. */
  readonly doubts?: readonly Answer[];
  /** The things that no status covers, in one phrase. */
  readonly notExamined?: string;
  readonly apps: readonly App[];
  /** Undefined for a namespace, and if the user may not read nodes. */
  readonly nodes?: { readonly healthy: number; readonly total: number } | undefined;
  /** Number of objects that were explained. */
  readonly checked: number;
  readonly unchecked: readonly string[];
}

export interface StatusReading {
  readonly status: ClusterStatus;
  /** Undefined if there are too many pods to explain all objects. */
  readonly verdicts: Verdicts | undefined;
}

const APP_KINDS: readonly Resource[] = [
  DEPLOYMENTS,
  STATEFUL_SETS,
  DAEMON_SETS,
  CRON_JOBS,
  INGRESSES,
  HTTP_ROUTES,
  SERVICES,
];

export async function readClusterStatus(
  session: InquirySession,
  query: SurveyQuery,
): Promise<StatusReading> {
  const { namespace, answers, unchecked, isComplete, releases } = await surveyCluster(
    session,
    query,
  );
  const lists = APP_KINDS.map(async (resource) => {
    const objects = await listVisible(session, resource, namespace);
    return objects.map((object) => ({ type: qualifiedResource(resource), object }));
  });
  const [nodes, ...objects] = await Promise.all([listVisible(session, NODES, namespace), ...lists]);
  const members = objects.flat();
  const localPorts = await readLocalPorts(
    session,
    members.map(({ object }) => object),
  );
  const hasNodePorts =
    members.some(({ object }) => object.kind === "Service") && (await hasLocalNodePorts(session));
  const verdicts = collectVerdicts(answers);
  const incidents = groupIncidents(answers);
  const progressing = answers
    .filter((one) => !one.isWell && isTransient(one))
    .map(({ about, isWell, text, subject }) => ({
      about,
      isWell,
      text,
      ...(subject && { subject }),
    }));
  const healthy = nodes.filter((node) => !isUnhealthy(stateOf(node))).length;
  const status: ClusterStatus = {
    namespace,
    state: incidents.length > 0 ? "failing" : progressing.length > 0 ? "progressing" : "healthy",
    incidents,
    progressing,
    doubts: findDoubts(answers),
    notExamined: NOT_EXAMINED,
    apps: groupApps(members, releases, verdicts, { ports: localPorts, hasNodePorts }),
    nodes: nodes.length === 0 ? undefined : { healthy, total: nodes.length },
    checked: answers.length,
    unchecked,
  };
  return { status, verdicts: isComplete ? verdicts : undefined };
}

/** False if the user may not read the namespace kube-system. */
async function hasLocalNodePorts({ calls }: InquirySession): Promise<boolean> {
  const request = calls.get(NAMESPACES, { name: "kube-system" });
  const namespace = await ignoreApiError(request, "Forbidden", "NotFound");
  return namespace?.metadata.annotations?.[LOCAL_NODE_PORTS] !== undefined;
}
