/** Lets `sagong why api` mean the workload with this name. */
import {
  CRON_JOBS,
  DAEMON_SETS,
  DEPLOYMENTS,
  isApiError,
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
    try {
      await calls.get(resource, { namespace, name });
      found.push(`${qualifiedResource(resource)}/${name}`);
    } catch (failure) {
      // There is no such object, or the user may not read it.
      if (!isApiError(failure)) throw failure;
    }
  }
  const [only, second] = found;
  if (only === undefined) throw error;
  if (second === undefined) return only;
  throw new CommandError(`several workloads have this name: expected one of ${found.join(", ")}`);
}
