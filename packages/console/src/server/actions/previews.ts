/**
 * Every action of the console passes through here, so that users get what they have confirmed.
 *
 * - An action is planned in a session that cannot write.
 * - The page confirms only the ID of a preview, and only once.
 * - A confirmation plans again. If the plan differs, nothing is written, and the user sees the new one.
 * - If an outage begins or the page leaves during that plan, nothing is written either.
 * - Each write has the version of that plan as its precondition.
 */
import { randomUUID } from "node:crypto";
import { equalTrees } from "@sagong/api/codec";
import { changedFields, fieldChangeText } from "@sagong/api/patch";
import { ObjectError, type ObjectSession } from "@sagong/client/objects";
import type { Outcome } from "@sagong/insight/fork";
import type { Intent, Preview } from "../../protocol/actions.ts";
import { sourceOf } from "../../protocol/age.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import { withDryRuns, withPrecondition } from "./guard-writes.ts";
import { orFault, type Plan, type PlannedStep, type Planning } from "./plan.ts";
import { planCreation } from "./plan-creation.ts";
import { planDrain } from "./plan-drain.ts";
import { planEdit } from "./plan-edit.ts";
import { planKeyChange } from "./plan-key-change.ts";
import { planObjectAction } from "./plan-object-action.ts";
import { planChangeUndo, planIncidentUndo } from "./plan-undo.ts";

type Planner<K> = (
  intent: Extract<Intent, { readonly kind: K }>,
  planning: Planning,
  cluster: ClusterAccess,
) => Promise<Plan>;

const PLANNERS: { readonly [K in Intent["kind"]]: Planner<K> } = {
  restart: planObjectAction,
  scale: planObjectAction,
  run: planObjectAction,
  suspend: planObjectAction,
  resume: planObjectAction,
  cordon: planObjectAction,
  uncordon: planObjectAction,
  delete: planObjectAction,
  force: planObjectAction,
  drain: planDrain,
  edit: planEdit,
  create: planCreation,
  undo: planChangeUndo,
  undoSince: planIncidentUndo,
  putKey: planKeyChange,
  deleteKey: planKeyChange,
};

export const INTENT_KINDS: readonly string[] = Object.keys(PLANNERS);

/** Number of previews that can be confirmed. A dialog needs only its latest one. */
const MAX_PREVIEWS = 32;
/** Maximum length of a shown value. Long enough that users see what they agree to. */
const MAX_VALUE_LENGTH = 2_000;

interface Shown {
  readonly intent: Intent;
  readonly atMs: number;
  readonly plan: Plan;
  readonly state: Preview["state"];
}

export class Previews {
  readonly #shown = new Map<string, Shown>();

  async open(intent: Intent, cluster: ClusterAccess): Promise<Preview> {
    if (cluster.isPast) throw new ObjectError("the past cannot be changed: go back to now first");
    if (!INTENT_KINDS.includes(intent.kind))
      throw new ObjectError(`kind is ${intent.kind}, expected one of ${INTENT_KINDS.join(", ")}`);
    const asked = { intent, atMs: cluster.clock.wallMs() };
    return this.#show({ ...asked, plan: await makePlan(asked, cluster), state: "open" });
  }

  async predict(id: string): Promise<Outcome> {
    const { predict } = this.#find(id).plan;
    if (!predict) throw new ObjectError("this preview has no prediction");
    return predict();
  }

  async confirm(id: string, cluster: ClusterAccess, signal: AbortSignal): Promise<Preview> {
    const shown = this.#find(id);
    this.#shown.delete(id);
    const isRepeated = shown.state === "waiting";
    const plan = isRepeated ? shown.plan : await planUnlessDown(shown, cluster);
    if (signal.aborted) throw new ObjectError("nothing was changed: the page no longer waits");
    if (!equalTrees(essenceOf(plan), essenceOf(shown.plan))) {
      const steps = plan.steps.map((step) => ({ ...step, news: newsOf(step, shown.plan) }));
      return this.#show({ ...shown, plan: { ...plan, steps }, state: "outdated" });
    }
    if (plan.refusal !== undefined) throw new ObjectError(plan.refusal);
    const warnings = new Set<string>();
    const session = (): ObjectSession => collectWarnings(cluster.session, warnings);
    const result = {
      ...plan,
      ...(await (plan.write?.(session) ?? writeSteps(plan, { session, isRepeated }))),
    };
    const notes = [...new Set([...(result.notes ?? []), ...warnings])];
    const state = result.steps.some(({ waiting }) => waiting) ? "waiting" : "done";
    return this.#show({ ...shown, plan: { ...result, notes, predict: undefined }, state });
  }

  #find(id: string): Shown {
    const shown = this.#shown.get(id);
    if (shown) return shown;
    throw new ObjectError("nothing was changed: this preview is too old, or was already confirmed");
  }

  #show(shown: Shown): Preview {
    const id = randomUUID();
    const { state } = shown;
    if (state !== "done") this.#shown.set(id, shown);
    const [oldest = ""] = this.#shown.keys();
    if (this.#shown.size > MAX_PREVIEWS) this.#shown.delete(oldest);
    const { summary, refusal, conflicts = [], spared = [], notes = [], predict } = shown.plan;
    // `target` and `basis` contain the values of secrets.
    const steps = shown.plan.steps.map(
      ({ changes, basis: _basis, target: _target, write: _write, ...step }) => ({
        ...step,
        fields: changes.map((change) => fieldChangeText(change, MAX_VALUE_LENGTH)),
      }),
    );
    return { id, state, summary, refusal, conflicts, spared, notes, steps, canPredict: !!predict };
  }
}

async function makePlan(
  { intent, atMs }: Pick<Shown, "intent" | "atMs">,
  cluster: ClusterAccess,
): Promise<Plan> {
  const warnings = new Set<string>();
  const planning = {
    atMs,
    locate: cluster.locate.bind(cluster),
    get session(): ObjectSession {
      return withDryRuns(collectWarnings(cluster.session, warnings));
    },
  };
  const planner = PLANNERS[intent.kind] as Planner<Intent["kind"]>; // The kind has chosen it.
  const plan = await planner(intent, planning, cluster);
  return { ...plan, notes: [...(plan.notes ?? []), ...warnings] };
}

/** A frozen server would answer after its thaw, when nobody expects the write any more. */
async function planUnlessDown(shown: Shown, cluster: ClusterAccess): Promise<Plan> {
  const { promise: outage, reject } = Promise.withResolvers<never>();
  const stop = cluster.monitor.follow(({ [sourceOf(shown.intent)]: down }) => {
    if (down) reject(new ObjectError(`nothing was changed: ${down.reason}`));
  });
  return Promise.race([outage, makePlan(shown, cluster)]).finally(stop);
}

function newsOf({ about, namespace, target }: PlannedStep, earlier: Plan): string | undefined {
  const same = earlier.steps.find((step) => step.about === about && step.namespace === namespace);
  const [then, now] = [same?.target?.current, target?.current];
  if (!then || !now) return undefined;
  if (then.metadata.uid !== now.metadata.uid)
    return "Somebody has deleted it, and created this new object with the same name.";
  const changes = changedFields(then, now).map((change) => fieldChangeText(change));
  return changes.length > 0 ? `Somebody has changed ${changes.join("; ")}` : undefined;
}

function collectWarnings(session: ObjectSession, warnings: Set<string>): ObjectSession {
  const calls = session.calls.withOptions({ onWarning: (text) => warnings.add(text) });
  return { ...session, calls };
}

/**
 * The parts of a plan that must stay the same. New values follow from the intent and the old ones.
 * They are not compared, because a dry run picks some anew, such as a node port.
 */
function essenceOf({ steps, refusal, conflicts, spared }: Plan): unknown {
  const writes = steps.map(({ action, about, namespace, changes, notes, loss, fault, basis }) => {
    const replaced = changes.map(({ field, before }) => ({ field, before }));
    return { action, about, namespace, replaced, notes, loss, isRefused: !!fault, basis };
  });
  return { writes, refusal, conflicts, spared };
}

async function writeSteps(
  plan: Plan,
  { session, isRepeated }: { readonly session: () => ObjectSession; readonly isRepeated: boolean },
): Promise<Pick<Plan, "steps">> {
  const steps: PlannedStep[] = [];
  for (const step of plan.steps) {
    const isDue = isRepeated ? step.waiting : step.action !== "keep" && !step.fault;
    const write = async (): Promise<PlannedStep> => ({
      ...step,
      ...(await step.write?.(withPrecondition(session(), step.target))),
    });
    steps.push(isDue ? await orFault(step, write) : step);
  }
  return { steps };
}
