/** Explains everything that may be wrong in a cluster or namespace. */
import { isApiError, NAMESPACES, PODS } from "@sagong/api";
import type { ObjectSession } from "@sagong/client/objects";
import { resourcePath } from "@sagong/client/rest";
import { Inquiry } from "../inquiry/inquiry.ts";
import type { InquirySession } from "../inquiry/inquiry-session.ts";
import type { Answer } from "../why/answer.ts";
import { explainComponents } from "./components.ts";
import { explainFailedReleases, type ProjectRelease, readReleases } from "./releases.ts";

export interface SurveyQuery {
  /** Default: the whole cluster, or the session's namespace if the user may read no more. */
  readonly namespace?: string | undefined;
  /** With more pods than this, only some objects that look unhealthy are explained. Default: no limit. */
  readonly maxPods?: number | undefined;
  /** Whether a missing or forbidden namespace is an error, and not an empty survey. */
  readonly isStrict?: boolean;
  /** Whether ready workloads get a note about a recent change and their log. */
  readonly notesChanges?: boolean;
  /** Called between the steps of a survey with more than `maxPods` pods. An error ends the survey. */
  readonly checkWanted?: (() => void) | undefined;
}

export interface Survey {
  /** Undefined for the whole cluster. */
  readonly namespace: string | undefined;
  /** Causes come before their effects. */
  readonly answers: readonly Answer[];
  readonly unchecked: readonly string[];
  /** False if there are more than `maxPods` pods. */
  readonly isComplete: boolean;
  readonly releases: readonly ProjectRelease[];
}

export async function surveyCluster(session: InquirySession, query: SurveyQuery): Promise<Survey> {
  const allPods = query.namespace === undefined ? await countPods(session) : undefined;
  const isRestricted = allPods === "forbidden";
  const namespace = isRestricted ? session.namespace : query.namespace;
  const { maxPods, checkWanted } = query;
  const counted = isRestricted ? undefined : allPods;
  const pods = maxPods === undefined ? 0 : (counted ?? (await countPods(session, namespace)));
  const isComplete = pods === "forbidden" || pods <= (maxPods ?? 0);
  if (!isComplete) checkWanted?.();
  const refused: string[] = [];
  const [components, releases, { answers, unseen }] = await Promise.all([
    query.namespace === undefined
      ? explainComponents(session, (phrase) => refused.push(phrase))
      : [],
    readReleases(session, namespace),
    isComplete
      ? new Inquiry(session, { searchesLogs: query.notesChanges ?? false }).explainAll(namespace)
      : // Loaded on demand, because it needs the rules of all kinds.
        import("./partial-survey.ts").then(({ explainUnhealthy }) =>
          explainUnhealthy(session, { namespace, pods, checkWanted }),
        ),
  ]);
  if (query.isStrict && answers.length === 0 && namespace !== undefined)
    await requireReadable(session, namespace);
  const others = `other namespaces than ${session.namespace}: permission is missing`;
  return {
    namespace,
    answers: [
      ...components,
      ...explainFailedReleases(releases, session.clock.wallMs()),
      ...answers,
    ],
    unchecked: isRestricted ? [others, ...unseen] : [...refused, ...unseen],
    isComplete,
    releases,
  };
}

async function requireReadable({ calls }: ObjectSession, namespace: string): Promise<void> {
  await calls.json({ method: "GET", path: `${resourcePath(PODS, { namespace })}?limit=1` });
  await calls.get(NAMESPACES, { name: namespace }).catch((error: unknown) => {
    if (!isApiError(error, "Forbidden")) throw error; // Many users may not read their own namespace.
  });
}

/** Asks for one pod. The server says how many follow. */
async function countPods(
  { calls }: ObjectSession,
  namespace?: string,
): Promise<number | "forbidden"> {
  try {
    const path = `${resourcePath(PODS, { namespace })}?limit=1`;
    // The server's response format.
    const { items, metadata } = (await calls.json({ method: "GET", path })) as {
      readonly items: readonly unknown[];
      readonly metadata: { readonly remainingItemCount?: number };
    };
    return items.length + (metadata.remainingItemCount ?? 0);
  } catch (error) {
    if (isApiError(error, "Forbidden")) return "forbidden";
    throw error;
  }
}
