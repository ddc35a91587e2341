/** Groups problems by their cause, so that one mistake is reported once. Pure. */
import { isTransient } from "../state/answer-state.ts";
import { allHelp, type Answer, isChange } from "../why/answer.ts";
import { isObstacle, placementCause } from "./placement-cause.ts";

export interface Incident {
  /** The deepest problem. Its own causes are details, and the changes that preceded it. */
  readonly cause: Answer;
  /** The objects that suffer from it, without their causes. */
  readonly affected: readonly Answer[];
  /** Further problems of the same object, which explain the first one. */
  readonly details: readonly Answer[];
  /** The change to take back. It may be a guess. */
  readonly change?: Answer | undefined;
  readonly help: readonly string[];
}

interface OpenIncident {
  cause: Answer;
  readonly affected: Answer[];
  change: Answer | undefined;
  readonly help: Set<string>;
}

/** Problems that are expected to end without help are no incidents. */
export function groupIncidents(answers: readonly Answer[]): readonly Incident[] {
  const incidents: OpenIncident[] = [];
  const byKey = new Map<string, OpenIncident>();
  const lasting = answers.filter((one) => !one.isWell && !isTransient(one));
  const byObject = new Map(lasting.map((one) => [identityOf(one), one]));
  for (const top of lasting) {
    // The first chain of an incident names its cause, and one with log lines says more.
    const chains = chainsOf(top)
      .flatMap((chain) => extendChain(chain, byObject))
      .toSorted((a, b) => Number(hasEvidence(b)) - Number(hasEvidence(a)));
    for (const chain of chains) {
      const start = findCauseIndex(chain);
      const cause = chain[start] ?? top;
      const keys = chain.slice(start).flatMap(keysOf);
      const known = keys.map((key) => byKey.get(key)).find((one) => one !== undefined);
      const incident = known ?? { cause, affected: [], change: undefined, help: new Set() };
      if (!known) incidents.push(incident);
      for (const key of keys) byKey.set(key, incident);
      addChain(incident, chain.slice(0, start + 1));
    }
  }
  return incidents.map((incident) => ({
    ...incident,
    details: detailsOf(incident.cause),
    help: [...incident.help],
  }));
}

/**
 * The deepest problem may only add a detail about the same object, such as the reason why a pod
 * crashes. A summary such as "has 2 problems" has neither a field nor evidence.
 */
function findCauseIndex(chain: readonly Answer[]): number {
  const last = chain.length - 1;
  const names = chain.map(identityOf);
  const first = names.findLastIndex((name) => name !== names[last]) + 1;
  const index = chain.findIndex(({ field, evidence }, at) => at >= first && (field ?? evidence));
  return index < 0 ? last : index;
}

function hasEvidence(chain: readonly Answer[]): boolean {
  return chain.some(({ evidence = [] }) => evidence.length > 0);
}

function detailsOf(cause: Answer): readonly Answer[] {
  return (cause.causes ?? []).filter(
    (one) => !one.isWell && !isChange(one) && identityOf(one) === identityOf(cause),
  );
}

/** The ways from an answer to each of its deepest problems. */
function chainsOf(answer: Answer): readonly (readonly Answer[])[] {
  const causes = (answer.causes ?? []).filter(
    (one) => !one.isWell && !isChange(one) && !one.isGuess && !isTransient(one),
  );
  if (causes.length === 0) return [[answer]];
  const { nodes = [], evidence } = answer;
  const deeper = causes.filter((one) => !isObstacle(one, nodes));
  const obstacle = deeper.length === 0 && placementCause(causes, nodes);
  if (obstacle) return [[answer, { ...obstacle, ...(evidence && { evidence }) }]];
  // One volume is enough for a claim, so the reasons against several volumes are one problem.
  const isChoice = deeper.every(({ subject }) => subject?.type === "persistentvolumes");
  const followed = isChoice ? deeper.slice(0, 1) : deeper;
  return followed.flatMap(chainsOf).map((chain) => [answer, ...chain]);
}

/** A chain may end with a mere symptom, such as "has created no pods", of an object that has its own answer. */
function extendChain(
  chain: readonly Answer[],
  byObject: ReadonlyMap<string, Answer>,
): readonly (readonly Answer[])[] {
  const last = chain.at(-1);
  const own = last && !last.field && !last.evidence && byObject.get(identityOf(last));
  if (!own || chain.length === 1 || own === chain[0]) return [chain];
  return chainsOf(own).map((rest) => [...chain.slice(0, -1), ...rest]);
}

function addChain(incident: OpenIncident, chain: readonly Answer[]): void {
  const [top] = chain;
  const isFirst = incident.affected.length === 0 && incident.cause === chain.at(-1);
  if (!top) return;
  const isListed = [incident.cause, ...incident.affected].some((one) =>
    namesOf(one).includes(identityOf(top)),
  );
  if (!isListed) {
    const { causes: _causes, help: _help, evidence: _evidence, nodes: _nodes, ...effect } = top;
    incident.affected.push(effect);
  }
  const upwards = chain.toReversed();
  const changes = [
    ...allCauses(incident.cause),
    ...upwards.flatMap((one) => [one, ...(one.causes ?? [])]),
  ].filter((one) => one.change);
  incident.change ??= changes.find(({ isGuess }) => !isGuess) ?? changes[0];
  if (!isFirst) {
    // Further chains repeat the advice with the names of other pods, but each pod needs its own room.
    for (const line of chain.find(({ nodes }) => nodes)?.help ?? []) incident.help.add(line);
    return;
  }
  const { change } = incident;
  const advice = [...allHelp(incident.cause), ...(change?.help ?? [])];
  // A rollout's change is a cause of the workload, although the deepest problem is a pod.
  if (change && change !== incident.cause && !allCauses(incident.cause).includes(change)) {
    incident.cause = { ...incident.cause, causes: [...(incident.cause.causes ?? []), change] };
  }
  for (const line of [...advice, ...upwards.flatMap(({ help = [] }) => help)])
    incident.help.add(line);
}

function allCauses({ causes = [] }: Answer): readonly Answer[] {
  return causes.flatMap((one) => [one, ...allCauses(one)]);
}

/** Two problems with a common key have one cause. */
function keysOf(cause: Answer): readonly string[] {
  const { about, text, field = "", subject, causes = [] } = cause;
  const place = subject?.namespace ?? "";
  const changes = [cause, ...causes].flatMap(({ change, isGuess }) =>
    change && !isGuess ? `change ${change.revision || JSON.stringify(change)}` : [],
  );
  if (cause.causeKey !== undefined) return [cause.causeKey, ...changes];
  // "Ended with exit code 1" says nothing about the cause. The name of an image or object does.
  const namesCulprit = field.endsWith(".image") || cause.missing !== undefined;
  const sameText = `${place} ${about.split("/")[0]} ${text.replace(/container [\w-]+/, "")}`;
  return [
    ...namesOf(cause).map((name) => `${name} ${field}`),
    ...changes,
    ...(namesCulprit ? [sameText] : []),
  ];
}

function namesOf(answer: Answer): readonly string[] {
  const { alike = [] } = answer;
  return [identityOf(answer), ...alike.map((about) => identityOf({ ...answer, about }))];
}

function identityOf({ about, subject }: Answer): string {
  return `${subject?.namespace ?? ""} ${about}`;
}
