/** One search over pages, objects and actions. The focus stays in the field, as in a combobox. */
import { useSignal } from "@preact/signals";
import { Search } from "lucide-preact";
import type { JSX } from "preact";
import { useLayoutEffect, useMemo } from "preact/hooks";
import type { SearchResult } from "../../protocol/search.ts";
import { splitVerb } from "../../search/split-verb.ts";
import { types } from "../frame-data.ts";
import { Button } from "../ui/button.tsx";
import { Icon } from "../ui/icon.tsx";
import { useModal } from "../ui/use-modal.ts";
import { useCall } from "../use-call.ts";
import { ChoiceList, choiceId } from "./choice-list.tsx";
import { type Choice, fixedChoices, objectChoice } from "./choices.ts";
import { type FoundObjects, SearchNotes } from "./search-notes.tsx";
import { listVerbs } from "./verbs.ts";

const MAX_LENGTH = 400;
const NOTHING: SearchResult = { objects: [], isLoading: false, gaps: [] };

export function SearchDialog({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const dialog = useModal();
  const text = useSignal("");
  const position = useSignal(0);
  /** Enter waits for the answer to the typed text, so that fast typing opens the right object. */
  const isEntered = useSignal(false);
  const { choices, found, needsName } = useChoices(text.value);
  const current = Math.min(position.value, choices.length - 1);
  const type = (next: string): void => {
    [text.value, position.value, isEntered.value] = [next, 0, false];
  };
  const choose = ({ effect }: Choice): void => {
    if (typeof effect === "string") return type(effect);
    dialog.current?.close();
    onClose();
    effect();
  };
  // A signal causes a new render only if it is read here, and not in the effect.
  const isDue = isEntered.value && found.isCurrent;
  useLayoutEffect(() => {
    const choice = choices[current];
    if (!isDue || (!choice && found.isLoading)) return;
    isEntered.value = false;
    if (choice) choose(choice);
  });
  const handleKey = (event: KeyboardEvent): void => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (event.isComposing || (step === undefined && event.key !== "Enter")) return;
    event.preventDefault();
    if (step === undefined) isEntered.value = true;
    else position.value = (current + step + choices.length) % Math.max(1, choices.length);
  };
  return (
    <dialog
      ref={dialog}
      class="dialog search"
      aria-label="Search"
      onCancel={onClose}
      onClick={({ target }) => target === dialog.current && onClose()}
    >
      <div class="search-field">
        <Icon of={Search} size={18} />
        <input
          {...FIELD}
          aria-expanded={choices.length > 0}
          aria-activedescendant={current < 0 ? undefined : choiceId(current)}
          value={text.value}
          onInput={({ currentTarget }) => type(currentTarget.value)}
          onKeyDown={handleKey}
        />
        <Button variant="quiet" isSmall onClick={onClose}>
          Close
        </Button>
      </div>
      <ChoiceList
        choices={choices}
        current={current}
        onPoint={(index) => (position.value = index)}
        onChoose={choose}
      />
      <SearchNotes
        found={found}
        text={text.value}
        isEmpty={choices.length === 0}
        needsName={needsName}
      />
    </dialog>
  );
}

const FIELD = {
  role: "combobox",
  "aria-label": "Search objects and actions",
  "aria-controls": "choices",
  placeholder: "A name, a kind, or “restart web”",
  autocomplete: "off",
  autocapitalize: "off",
  spellcheck: false,
  maxLength: MAX_LENGTH,
} as const;

interface Offer {
  readonly choices: readonly Choice[];
  readonly found: FoundObjects;
  /** Whether the text is a verb without an object. */
  readonly needsName: boolean;
}

function useChoices(text: string): Offer {
  const verbs = useMemo(listVerbs, [types.value]);
  const split = splitVerb(
    text,
    verbs.flatMap(({ words }) => words),
  );
  const verb = split && verbs.find(({ words }) => words.includes(split.verb));
  const query = { text: split?.rest ?? text.trim(), types: verb?.types };
  const { output = NOTHING, error, key } = useCall("search", query);
  const found = { ...output, error, isCurrent: key === JSON.stringify(query) };
  const objects = found.objects
    .filter(({ type }) => verb?.types.includes(type) ?? true)
    .map((object) => objectChoice(object, verb));
  const fixed = verb ? [] : fixedChoices(text, verbs);
  // An object with exactly this name is a better match than a page that begins with it.
  const isExact =
    found.objects[0]?.name === text.trim() &&
    !fixed.some(({ title }) => title.toLowerCase() === text.trim());
  const choices = isExact ? [...objects, ...fixed] : [...fixed, ...objects];
  return { choices, found, needsName: split?.rest === "" };
}
