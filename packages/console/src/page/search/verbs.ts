/** The things that a search can do with an object: `restart web`, `logs of api`. */
import { type LucideIcon, ScrollText, SquareTerminal } from "lucide-preact";
import type { ObjectLocation } from "../../protocol/objects.ts";
import { actionsOf } from "../actions/actions.ts";
import { startAction } from "../actions/start-action.tsx";
import { types } from "../frame-data.ts";
import type { ObjectTab } from "../../protocol/pages.ts";
import { tabLink } from "../tab-link.ts";
import { past } from "../past.ts";

export interface Verb {
  /** The words that a search can begin with. */
  readonly words: readonly string[];
  /** Text before the object's name: `Logs of`. */
  readonly title: string;
  readonly icon: LucideIcon;
  /** The types that it works for. */
  readonly types: readonly string[];
  readonly run: (place: ObjectLocation) => void;
}

const WITH_PODS = [
  "pods",
  "deployments.apps",
  "statefulsets.apps",
  "daemonsets.apps",
  "jobs.batch",
];

/** In the past, nothing can be changed, so only the logs remain. */
export function listVerbs(): readonly Verb[] {
  const logs = { words: ["logs", "log"], title: "Logs of", icon: ScrollText, ...tabOf("logs") };
  if (past.value) return [logs];
  const words = ["shell", "terminal", "exec"];
  const shell = { words, title: "Shell in", icon: SquareTerminal, ...tabOf("terminal") };
  const actions = new Map<string, Verb>();
  for (const { type } of types.value) {
    for (const action of actionsOf(type)) {
      const { name, icon } = action;
      actions.set(name, {
        words: [name],
        title: name.charAt(0).toUpperCase() + name.slice(1),
        icon,
        types: [...(actions.get(name)?.types ?? []), type],
        run: (place) => startAction(action, [place]),
      });
    }
  }
  // The verbs for all types, Edit and Delete, come last.
  const isGeneral = (verb: Verb): number => Number(verb.types.length === types.value.length);
  return [logs, shell, ...[...actions.values()].toSorted((a, b) => isGeneral(a) - isGeneral(b))];
}

function tabOf(tab: ObjectTab): Pick<Verb, "types" | "run"> {
  return {
    types: WITH_PODS,
    run: (place) => location.assign(tabLink(place, tab)),
  };
}
