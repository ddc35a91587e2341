/** Lets `sagong why api` mean the workload or the app with this name. */
import {
  CRON_JOBS,
  DAEMON_SETS,
  DEPLOYMENTS,
  ignoreApiError,
  JOBS,
  PODS,
  qualifiedResource,
  type Resource,
  STATEFUL_SETS,
} from "@sagong/api";
import { UnknownTypeError } from "@sagong/client/objects";
import { CommandError, type Session } from "@sagong/client/session";

const WORKLOADS: readonly Resource[] = [
  DEPLOYMENTS,
  STATEFUL_SETS,
  DAEMON_SETS,
  JOBS,
  CRON_JOBS,
  PODS,
];

/**
 * `error` reports a word as an unknown type. Returns `TYPE/NAME` if that word is the only word, and
 * exactly one workload in the namespace has that name. Throws otherwise.
 */
export async function resolveWorkloadName(
  error: unknown,
  words: readonly string[],
  { calls, namespace }: Pick<Session, "calls" | "namespace">,
): Promise<string> {
  if (!(error instanceof UnknownTypeError) || words.join(" ") !== error.word) throw error;
  const name = error.word;
  const found: string[] = [];
  for (const resource of WORKLOADS) {
    // There may be no such object, or the user may not read it.
    if (await ignoreApiError(calls.get(resource, { namespace, name })))
      found.push(`${qualifiedResource(resource)}/${name}`);
  }
  const [only, second] = found;
  if (only === undefined) throw error;
  if (second === undefined) return only;
  throw new CommandError(`several workloads have this name: expected one of ${found.join(", ")}`);
}

/** The objects of an app of `sagong status`: a namespace with workloads, or a Helm release. */
export async function findApp(
  name: string,
  { calls }: Pick<Session, "calls">,
  namespace: string | undefined,
): Promise<{ readonly namespace?: string; readonly selector?: string } | undefined> {
  const release = {
    ...(namespace !== undefined && { namespace }),
    selector: `helm.sh/chart,app.kubernetes.io/instance=${name}`,
  };
  for (const app of [{ namespace: name }, release]) {
    const labelSelector = "selector" in app ? app.selector : undefined;
    for (const resource of WORKLOADS) {
      const query = { namespace: app.namespace, labelSelector, onlyMetadata: true };
      // The word may be no valid name, or the user may not list these objects.
      if ((await ignoreApiError(calls.list(resource, query)))?.items.length) return app;
    }
  }
  return undefined;
}
