/**
 * Asks the real server about the pods that a fork's controllers create. Only its dry run knows the
 * webhooks, the server's flags, and the policies that the user may not read.
 *
 * SA1 Pods wait until the fork is idle and calls `answer()`, so latency never changes a prediction.
 * SA2 The server does not know the change. If that could alter its answer, the fork's own admission
 *     decides, and the webhooks that select the pod are named as unknown.
 */
import {
  ApiError,
  isApiError,
  type KubeObject,
  NAMESPACES,
  PODS,
  type Resource,
} from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { ValidatingAdmissionPolicy } from "@sagong/api/gen/admissionregistration-v1";
import { withoutMatchedLabels } from "@sagong/api/kinds";
import { matchesLabels } from "@sagong/api/selectors";
import { AdmissionChain, type AdmissionReader, type AdmissionRequest } from "@sagong/apiserver";
import { toStored } from "@sagong/apiserver/storage";
import { WEBHOOK_CONFIGURATIONS } from "../references/webhook-resources.ts";
import { createCopyAdmission, REFUSALS_BY_KIND } from "./copy-admission.ts";
import { type ClusterCopy, copiedItems, isSameResource, POLICIES } from "./copy-cluster.ts";
import type { ChangeTarget } from "./predict-change.ts";

/** Replicas share one dry run. Each pod of a stateful set or daemon set needs its own. */
const MAX_DRY_RUNS = 200;
/** Kinds that decide how admission changes a pod. */
const MUTATING = /^(?:LimitRange|Namespace|PriorityClass|RuntimeClass|Mutating.*)$/;
/** Refusals of this user, of dry runs, or by a quota, which the fork counts itself. */
const NOT_ABOUT_POD = /cannot create resource|does not support dry run|\b(?:exceeded|for) quota/;

/** Undefined if the server was not asked. */
type DryRun = Pod | ApiError | undefined;

export class ServerAdmission extends AdmissionChain {
  /** Checks whose result for a new pod is unknown, such as `the webhook a.example.com`. */
  readonly unknown: Set<string> = new Set();
  readonly #copy: ClusterCopy;
  readonly #own: AdmissionChain;
  readonly #dryRuns = new Map<string, Promise<DryRun>>();
  readonly #waiting = new Map<Pod, (result: DryRun) => void>();
  #targets: readonly ChangeTarget[] = [];
  #isClosed = false;
  #isTrying = false;
  readonly #trials = new Map<string, DryRun>();

  constructor(copy: ClusterCopy) {
    super([]);
    this.#copy = copy;
    this.#own = createCopyAdmission(copy.unseen, copy.isForeign);
  }

  beginChange(targets: readonly ChangeTarget[]): void {
    this.#targets = targets;
    this.unknown.clear();
  }

  /** Sends the dry run of one waiting pod. Resolves with false if none waits. */
  async answer(): Promise<boolean> {
    const [[pod, resolve] = []] = this.#waiting;
    if (!pod || !resolve) return false;
    resolve(await this.#askServer(pod));
    return this.#waiting.delete(pod);
  }

  /** Whether `targets` may alter the admission of this pod. Default: of any pod. */
  altersRules(targets: readonly ChangeTarget[], pod?: Pod): boolean {
    return this.#changedKindsFor(pod, targets).some(
      (kind) => MUTATING.test(kind) || kind.toLowerCase() in REFUSALS_BY_KIND,
    );
  }

  /**
   * Lets the fork's own admission decide about a pod, as the server's webhooks would shape it. Call
   * it only while the fork is stable.
   */
  async tryPod(pod: Pod, create: (pod: Pod) => Promise<unknown>): Promise<void> {
    const key = writeJson(pod);
    if (!this.#trials.has(key) && this.#trials.size < MAX_DRY_RUNS && this.#mayMutate())
      this.#trials.set(key, await this.#askServer(pod));
    const result = this.#trials.get(key);
    const isStale = this.#changedKindsFor(pod).some((one) => MUTATING.test(one));
    const { metadata, spec } = !result || isApiError(result) || isStale ? pod : result;
    const { labels, annotations } = metadata;
    this.#isTrying = true;
    try {
      await create({ metadata: { ...pod.metadata, labels, annotations }, spec });
    } finally {
      this.#isTrying = false;
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const resolve of this.#waiting.values()) resolve(undefined);
  }

  override has(name: string): boolean {
    return this.#own.has(name);
  }

  override validate(request: AdmissionRequest, reader: AdmissionReader): Promise<void> {
    return this.#own.validate(request, reader);
  }

  override async admit(request: AdmissionRequest, reader: AdmissionReader): Promise<KubeObject> {
    const own = await this.#own.admit(request, reader);
    const { operation, kind, sent, object } = request;
    if (operation !== "create" || sent || !isSameResource(kind, PODS) || this.#isTrying) return own;
    // The pod of a manifest has had its dry run already, and has a UID if it passed.
    const written = this.#findWritten(object);
    if (written?.metadata.uid) return own;
    const changed = this.#changedKindsFor(object);
    const result = written ? undefined : await this.#dryRun(object);
    const webhooks = await findWebhooks(own, reader);
    if (isApiError(result)) {
      // Controllers would retry an internal error, such as a failed call, without end.
      if (this.#wouldLast(result, changed, webhooks))
        throw new ApiError("Forbidden", result.message);
    } else if (result && !changed.some((one) => MUTATING.test(one))) {
      const { labels, annotations } = result.metadata;
      const metadata = { ...own.metadata, labels, annotations };
      const pod: Pod = { ...own, metadata, spec: result.spec };
      return toStored(reader.schema, kind, pod);
    }
    for (const name of webhooks) this.unknown.add(`the webhook ${name}`);
    for (const name of this.#copy.omitted ?? []) this.unknown.add(name);
    if (this.#hasUnseenChecks()) this.unknown.add("the server's admission");
    return own;
  }

  /** The pod as the server's admission leaves it. The fork merges the label keys itself. */
  async #askServer(pod: Pod): Promise<DryRun> {
    const result = await this.#copy.dryRun?.(pod);
    return !result || isApiError(result) ? result : withoutMatchedLabels(result);
  }

  #findWritten({ metadata: { namespace, name } }: Pod): KubeObject | undefined {
    return this.#targets.findLast(
      ({ resource, key, object }) =>
        object &&
        isSameResource(resource, PODS) &&
        key.namespace === namespace &&
        key.name === name,
    )?.object;
  }

  #mayMutate(): boolean {
    const isUsed = (one: Resource): boolean =>
      one.kind.startsWith("Mutating") && copiedItems(this.#copy, one).length > 0;
    const isOmitted = Boolean(this.#copy.omitted?.length);
    return WEBHOOK_CONFIGURATIONS.some(isUsed) || isOmitted || this.#hasUnseenChecks();
  }

  #hasUnseenChecks(): boolean {
    return this.#copy.unseen.some((one) => /^(?:mutating|validating)/.test(one));
  }

  #dryRun({ metadata, spec }: Pod): Promise<DryRun> | undefined {
    // The name of a stateful set's pod is still taken.
    const { namespace, name, generateName = `${name}-`, labels, annotations } = metadata;
    // The user may lack the right to block the owner's deletion.
    const ownerReferences = metadata.ownerReferences?.map(
      ({ blockOwnerDeletion: _block, ...owner }) => owner,
    );
    const pod = {
      metadata: { namespace, generateName, labels, annotations, ownerReferences },
      spec,
    };
    const key = writeJson(pod);
    const mayAsk = this.#copy.dryRun && !this.#isClosed && this.#dryRuns.size < MAX_DRY_RUNS;
    if (mayAsk && !this.#dryRuns.has(key))
      this.#dryRuns.set(key, new Promise((resolve) => this.#waiting.set(pod, resolve)));
    return this.#dryRuns.get(key);
  }

  /** The changed kinds that concern a pod. A change of a policy's parameters changes the policy. */
  #changedKindsFor(pod: Pod | undefined, targets = this.#targets): readonly string[] {
    return targets.flatMap(({ resource: { kind }, key }) => {
      const policies = POLICIES.filter((one) =>
        copiedItems(this.#copy, one).some(
          ({ spec }: ValidatingAdmissionPolicy) => spec?.paramKind?.kind === kind,
        ),
      );
      const namespace = kind === NAMESPACES.kind ? key.name : key.namespace;
      const isNear = !pod || namespace === undefined || namespace === pod.metadata.namespace;
      return [...policies.map((one) => one.kind), ...(isNear ? [kind] : [])];
    });
  }

  /** Whether the server would also refuse the controller's pod, after the change. */
  #wouldLast(error: ApiError, changed: readonly string[], webhooks: readonly string[]): boolean {
    const { message } = error;
    if (NOT_ABOUT_POD.test(message)) return false;
    const [, webhook] = /(?:admission|failed calling) webhook "([^"]+)"/.exec(message) ?? [];
    if (webhook !== undefined) return webhooks.includes(webhook) || this.#hasUnseenChecks();
    const mayEnd = (kind: string): boolean =>
      MUTATING.test(kind) || (REFUSALS_BY_KIND[kind.toLowerCase()]?.test(message) ?? false);
    return isApiError(error, "Forbidden", "Invalid") && !changed.some(mayEnd);
  }
}

/** Names of the webhooks whose rules and selectors match a new pod. */
async function findWebhooks({ metadata }: Pod, reader: AdmissionReader): Promise<string[]> {
  const namespace = await reader.read(NAMESPACES, { name: metadata.namespace ?? "" });
  const lists = await Promise.all(WEBHOOK_CONFIGURATIONS.map((one) => reader.list(one)));
  return lists
    .flat()
    .flatMap(({ webhooks = [] }) => [...webhooks])
    .filter(({ objectSelector = {} }) => matchesLabels(objectSelector, metadata.labels))
    .filter((one) => matchesLabels(one.namespaceSelector ?? {}, namespace?.metadata.labels))
    .filter(({ rules = [] }) =>
      rules.some(
        ({ apiGroups = [], resources = [], operations = [] }) =>
          apiGroups.some((one) => ["", "*"].includes(one)) &&
          resources.some((one) => ["pods", "pods/*", "*", "*/*"].includes(one)) &&
          operations.some((one) => ["CREATE", "*"].includes(one)),
      ),
    )
    .map(({ name }) => name);
}
