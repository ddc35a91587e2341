/**
 * Enforces network policies for the pods of a node. Informers update the plan, and the changes of
 * the plan go to nftables. All changes that arrive during a transaction are applied together in the
 * next one. The table remains after `close`, because pods continue to run. The next start replaces
 * it in a single step.
 *
 * I1 Nothing is written to the kernel before all policies, pods and namespaces are known.
 * I2 After a refused transaction the whole table is created again.
 */
import {
  keyOf,
  keyText,
  type KubeObject,
  NAMESPACES,
  NETWORK_POLICIES,
  PODS,
  type Resource,
} from "@sagong/api";
import type { Pod, PodStatus } from "@sagong/api/gen/core-v1";
import { errorText, Mutex } from "@sagong/base";
import {
  type ComponentDependencies,
  ControllerContext,
  type RunningComponent,
} from "@sagong/client/controller";
import { Nftables } from "../nftables/nftables.ts";
import { PolicyTable } from "./nftables/enforce-policies.ts";
import { TrafficPlan } from "./plan/traffic-plan.ts";

const NETWORK_POLICY_DEFAULTS = { table: "sagong-policies" } as const;
const TABLE = "table";

export interface NetworkPolicyOptions {
  /**
   * Node whose pods must follow the policies. Default: all pods whose packets this machine
   * forwards.
   */
  readonly node?: string | undefined;
  /**
   * Name of the nftables table (family `inet`). Nodes that share a machine's network need different
   * names.
   */
  readonly table?: string | undefined;
  readonly nftables?: Nftables | undefined;
}

export interface RunningNetworkPolicies extends RunningComponent {
  /** Resolves when the policies are enforced for the first time. */
  readonly synced: Promise<void>;
  /**
   * Resolves when the policies are enforced for a pod that has just got its addresses. Call this
   * before the containers start, because the addresses are not in the pod's status yet. Rejects if
   * the kernel refuses the change.
   */
  admit(pod: Pod, addresses: readonly string[]): Promise<void>;
}

/** Starts the enforcement. Rejects with `NftablesError` if nftables is not available. */
export async function startNetworkPolicies(
  { node, table = NETWORK_POLICY_DEFAULTS.table, nftables = new Nftables() }: NetworkPolicyOptions,
  dependencies: ComponentDependencies,
): Promise<RunningNetworkPolicies> {
  await nftables.run(`add table inet ${table}`); // Keeps the rules of an existing table.
  const { logger } = dependencies;
  const context = new ControllerContext(dependencies);
  const plan = new TrafficPlan({ node });
  const written = new PolicyTable(table);
  const admitted = new Map<string, Pod>();
  const closing = new AbortController();
  /**
   * Serializes transactions. Each one starts after the previous one is accepted, and contains all
   * changes collected so far.
   */
  const mutex = new Mutex();
  let resolveSynced = (): void => undefined;
  const synced = new Promise<void>((resolve) => {
    resolveSynced = resolve;
  });

  const write = async (): Promise<void> => {
    const transaction = written.transaction(plan.takeChange());
    try {
      if (transaction !== "") await nftables.runInSession(transaction);
      resolveSynced();
    } catch (error) {
      written.reset();
      plan.markAllChanged();
      logger.error("network policies could not be applied: retrying", { error: errorText(error) });
      throw error;
    }
  };
  const queue = context.workQueue(
    "networkpolicy",
    () => informersSynced.then(() => mutex.run(write)),
    1,
  );

  const follow = <T extends KubeObject>(
    resource: Resource<T>,
    take: (key: string, now: T | undefined) => void,
  ): void =>
    context.informer(resource).onChange((now, before) => {
      const object = now ?? before;
      if (!object) return;
      take(keyText(keyOf(object)), now);
      queue.add(TABLE);
    });
  follow(NETWORK_POLICIES, (key, policy) => plan.setPolicy(key, policy));
  follow(NAMESPACES, (name, namespace) => plan.setNamespace(name, namespace));
  follow(PODS, (key, pod) => {
    const known = admitted.get(key);
    if (pod && known && known.metadata.uid === pod.metadata.uid)
      return plan.setPod(key, withAddresses(pod, known.status?.podIPs));
    admitted.delete(key);
    plan.setPod(key, pod);
  });
  const informersSynced = context.waitForSync(closing.signal);
  informersSynced.catch(() => undefined); // Rejects on `close`, when nobody may be waiting.
  queue.add(TABLE);

  return {
    synced,
    admit: async (pod, addresses) => {
      await informersSynced;
      const key = keyText(keyOf(pod));
      const placed = withAddresses(
        pod,
        addresses.map((ip) => ({ ip })),
      );
      admitted.set(key, placed);
      plan.setPod(key, placed);
      await mutex.run(write).catch((error: unknown) => {
        queue.add(TABLE);
        throw error;
      });
    },
    close: async () => {
      closing.abort(new Error("closed"));
      await queue.close();
      await mutex.waitUntilIdle();
      await nftables.close();
      await context.close();
    },
  };
}

/**
 * Returns the pod with the addresses that its node reported. These may be newer than the pod's
 * status.
 */
function withAddresses(pod: Pod, podIPs: PodStatus["podIPs"]): Pod {
  return { ...pod, status: { ...pod.status, podIPs } };
}
