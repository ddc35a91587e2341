/** Adds to an answer and its causes which objects they are about. Pure. */
import {
  CONFIG_MAPS,
  CRON_JOBS,
  DAEMON_SETS,
  DEPLOYMENTS,
  GATEWAYS,
  HTTP_ROUTES,
  INGRESS_CLASSES,
  INGRESSES,
  JOBS,
  LIMIT_RANGES,
  NAMESPACES,
  NETWORK_POLICIES,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
  qualifiedResource,
  REPLICA_SETS,
  type Resource,
  RESOURCE_QUOTAS,
  ROLE_BINDINGS,
  SECRETS,
  SERVICE_ACCOUNTS,
  SERVICES,
  STATEFUL_SETS,
  VOLUME_SNAPSHOTS,
} from "@sagong/api";
import { WEBHOOK_CONFIGURATIONS } from "../references/webhook-resources.ts";
import type { Answer, AnswerSubject } from "./answer.ts";

/** The kinds that rules name as causes. */
const BY_KIND: ReadonlyMap<string, Resource> = new Map(
  [
    CONFIG_MAPS,
    CRON_JOBS,
    DAEMON_SETS,
    DEPLOYMENTS,
    GATEWAYS,
    HTTP_ROUTES,
    INGRESS_CLASSES,
    INGRESSES,
    JOBS,
    LIMIT_RANGES,
    NAMESPACES,
    NETWORK_POLICIES,
    NODES,
    PERSISTENT_VOLUME_CLAIMS,
    PERSISTENT_VOLUMES,
    PODS,
    REPLICA_SETS,
    RESOURCE_QUOTAS,
    ROLE_BINDINGS,
    SECRETS,
    SERVICE_ACCOUNTS,
    SERVICES,
    STATEFUL_SETS,
    VOLUME_SNAPSHOTS,
    ...WEBHOOK_CONFIGURATIONS,
  ].map((resource) => [resource.kind.toLowerCase(), resource]),
);

/**
 * The objects are in `namespace`, unless an answer already has a subject. `resources` are searched
 * for kinds that are not built in.
 */
export function withSubjects(
  answer: Answer,
  namespace: string | undefined,
  resources: readonly Resource[] = [],
): Answer {
  const subject = answer.subject ?? findSubject(answer.about, namespace, resources);
  const causes = answer.causes?.map((cause) =>
    withSubjects(cause, subject?.namespace ?? namespace, resources),
  );
  return { ...answer, ...(subject && { subject }), ...(causes && { causes }) };
}

export function subjectOf(
  resource: Resource,
  { namespace, name }: { readonly namespace?: string | undefined; readonly name: string },
): AnswerSubject {
  return { type: qualifiedResource(resource), ...(resource.namespaced && { namespace }), name };
}

function findSubject(
  about: string,
  namespace: string | undefined,
  resources: readonly Resource[],
): AnswerSubject | undefined {
  const [kind = "", name] = about.split("/");
  const resource = BY_KIND.get(kind) ?? resources.find((one) => one.kind.toLowerCase() === kind);
  if (!resource || !name || (resource.namespaced && namespace === undefined)) return undefined;
  return subjectOf(resource, { namespace, name });
}
