/**
 * Chooses what `sagong why` explains if nothing is named: everything that may be wrong in the
 * cluster. Causes come before their effects, so that the effects can be left out.
 */
import { isApiError, type KubeObject } from "@sagong/api";
import type { Answer } from "@sagong/insight/why";
import type { ChosenObject } from "../choose-objects.js";
import type { Session } from "../session/session.js";
import { explainFailedReleases } from "./failed-releases.js";

const TYPES = [
  "nodes",
  "deployments.apps",
  "statefulsets.apps",
  "daemonsets.apps",
  "jobs.batch",
  "persistentvolumeclaims",
  "pods",
  "services",
  "ingresses.networking.k8s.io",
];
/** Kinds that own pods. The answer about such an owner includes the answers about its pods. */
const OWNERS: ReadonlySet<string> = new Set(["ReplicaSet", "StatefulSet", "DaemonSet", "Job"]);

export interface Overview {
  /** Answers about parts of the control plane, and about failed releases. */
  readonly parts: readonly Answer[];
  readonly chosen: readonly ChosenObject[];
  /** Types that the user may not read. */
  readonly unseen: readonly string[];
}

/**
 * Without `namespace`, covers the control plane and all namespaces. If the user may not read all
 * namespaces, falls back to the session's namespace.
 */
export async function overviewObjects(
  session: Session,
  { namespace, selector }: { readonly namespace?: string; readonly selector?: string },
): Promise<Overview> {
  const { calls, resources } = session;
  const isWhole = namespace === undefined && selector === undefined;
  const parts = [
    ...(isWhole ? await unhealthyComponents(session) : []),
    ...(selector === undefined ? await explainFailedReleases(session, namespace) : []),
  ];
  const chosen: ChosenObject[] = [];
  const unseen: string[] = [];
  for (const resource of TYPES.flatMap((type) => resources.findAll(type))) {
    const listIn = (place: string | undefined) =>
      calls.list(resource, { namespace: place, labelSelector: selector });
    try {
      const list = await listIn(resource.namespaced ? namespace : undefined).catch(
        async (error: unknown) => {
          const isOfAll = resource.namespaced && namespace === undefined;
          if (!isOfAll || !isApiError(error, "Forbidden")) throw error;
          const own = await listIn(session.namespace);
          unseen.push(`other namespaces than ${session.namespace}: permission is missing`);
          return own;
        },
      );
      const own = list.items.filter((object) => !isExplainedByOwner(object));
      for (const { metadata } of own)
        chosen.push({ resource, namespace: metadata.namespace, name: metadata.name });
    } catch (error) {
      if (!isApiError(error, "Forbidden")) throw error;
      unseen.push(`${resource.resource}: permission is missing`);
    }
  }
  return { parts, chosen, unseen };
}

interface ComponentStatusList {
  readonly items: readonly {
    readonly metadata: { readonly name: string };
    readonly conditions?: readonly { readonly status: string; readonly message?: string }[];
  }[];
}

/** The parts of the control plane that do not work, such as a full store. */
async function unhealthyComponents({ calls }: Session): Promise<readonly Answer[]> {
  const path = "/api/v1/componentstatuses";
  try {
    // The server warns that this type is deprecated. The server also defines the response's format.
    const list = await calls.withoutWarnings().json({ method: "GET", path });
    const { items } = list as ComponentStatusList;
    return items.flatMap(({ metadata, conditions = [] }) => {
      const bad = conditions.find(({ status }) => status === "False");
      const about = `componentstatus/${metadata.name}`;
      return bad
        ? [
            {
              about,
              isWell: false,
              text: `is not healthy: ${bad.message ?? "it does not say why"}`,
            },
          ]
        : [];
    });
  } catch (error) {
    if (isApiError(error)) return []; // The user lacks the right, or the state is in the past.
    throw error;
  }
}

function isExplainedByOwner({ metadata }: KubeObject): boolean {
  return (metadata.ownerReferences ?? []).some((one) => one.controller && OWNERS.has(one.kind));
}

/** Leaves out answers whose object or causes are in earlier answers. */
export function dropExplainedAnswers(answers: readonly Answer[]): readonly Answer[] {
  const explained = new Set<string>();
  return answers.filter((answer) => {
    const { about, causes = [] } = answer;
    const isEffect = causes.length > 0 && causes.every((one) => explained.has(one.about));
    if (explained.has(about) || isEffect) return false;
    for (const object of objectsOf(answer)) explained.add(object);
    return true;
  });
}

function objectsOf({ about, alike = [], causes = [] }: Answer): readonly string[] {
  return [about, ...alike, ...causes.flatMap(objectsOf)];
}
