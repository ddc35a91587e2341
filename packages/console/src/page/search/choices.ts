/** The entries that the search offers for a text. */
import { History, type LucideIcon } from "lucide-preact";
import type { FoundObject } from "../../protocol/search.ts";
import { isCommonType, isCustomGroup, typeRank } from "../../search/type-groups.ts";
import { pluralOf } from "../../table/plural-of.ts";
import { CREATE_ACTION } from "../actions/actions.ts";
import { startAction } from "../actions/start-action.tsx";
import { hasHistory, types } from "../frame-data.ts";
import { mainPages } from "../main-pages.ts";
import { isTimeControlOpen, past } from "../past.ts";
import { objectLink, tableLink } from "../route.ts";
import { kindIcon } from "../ui/kind-icon.ts";
import type { Verb } from "./verbs.ts";

export interface Choice {
  readonly section: "Actions" | "Pages" | "Objects";
  readonly icon: LucideIcon;
  readonly title: string;
  /** Shown after the title: a namespace or an API group. */
  readonly detail?: string | undefined;
  /** Shown at the right: a kind or an example. */
  readonly note?: string | undefined;
  /** A function to run, or the text that the search continues with. */
  readonly effect: (() => void) | string;
}

const MAX_PAGES = 6;
/** Verbs that an empty search shows as examples. */
const EXAMPLES: readonly string[] = ["logs", "restart", "scale"];

/** The actions and pages in whose title each word of the text begins a word. */
export function fixedChoices(text: string, verbs: readonly Verb[]): readonly Choice[] {
  const words = text
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== "");
  const matches = (title: string): boolean =>
    words.every((word) => ` ${title.toLowerCase()}`.includes(` ${word}`));
  const offered = verbs.filter((verb) =>
    words.length === 0
      ? verb.words.some((word) => EXAMPLES.includes(word))
      : matches(verb.words.join(" ")),
  );
  const kinds = types.value
    .filter(({ type, kind }) => matches(`${pluralOf(kind)} ${kind} ${type}`))
    .toSorted((a, b) => typeRank(a.type, a.group) - typeRank(b.type, b.group))
    .map(({ type, kind, group }) => ({
      title: pluralOf(kind),
      icon: kindIcon(kind),
      href: tableLink(type),
      detail: isCommonType(type) ? undefined : group,
      note: isCustomGroup(group) ? "Custom" : undefined,
    }));
  const pages = [
    ...mainPages().filter(({ title }) => matches(title)),
    ...(words.length > 0 ? kinds : []),
  ]
    .slice(0, MAX_PAGES)
    .map(({ href, ...page }): Choice => ({
      ...page,
      section: "Pages",
      effect: () => location.assign(href),
    }));
  const actions = [...offered.map(verbChoice), ...commands().filter(({ title }) => matches(title))];
  return words.length === 0 ? [...actions, ...pages] : [...pages, ...actions];
}

/** Without a verb, the choice opens the object's page. */
export function objectChoice(object: FoundObject, verb: Verb | undefined): Choice {
  const { type, kind, namespace, name } = object;
  const place = { detail: namespace, note: kind };
  if (verb) {
    const effect = (): void => verb.run({ type, namespace, name });
    return {
      ...place,
      section: "Actions",
      icon: verb.icon,
      title: `${verb.title} ${name}`,
      effect,
    };
  }
  const effect = (): void => location.assign(objectLink(type, namespace, name));
  return { ...place, section: "Objects", icon: kindIcon(kind), title: name, effect };
}

function verbChoice({ title, icon }: Verb): Choice {
  return { section: "Actions", icon, title: `${title} …`, effect: `${title.toLowerCase()} ` };
}

function commands(): readonly Choice[] {
  if (past.value) return [];
  const { title, icon } = CREATE_ACTION;
  const create: Choice = {
    section: "Actions",
    icon,
    title,
    effect: () => startAction(CREATE_ACTION, []),
  };
  if (!hasHistory.value) return [create];
  return [
    create,
    {
      section: "Actions",
      icon: History,
      title: "Go back in time",
      effect: () => (isTimeControlOpen.value = true),
    },
  ];
}
