/** Lets an agent edit the result of `get`, without writing a placeholder over a password. Pure. */
import { HIDDEN, isSecret, type KubeObject } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import { isRecord } from "@sagong/base";
import { ObjectError } from "@sagong/client/objects";
import { type AnswerMask, PLACEHOLDER } from "@sagong/insight/secrets";
import { CUT_MARK } from "../fit-answer.ts";

/** Throws `ObjectError` if a text with a placeholder was edited or moved, which could reveal its value. */
export function restoreHiddenValues(
  manifest: KubeObject,
  live: KubeObject | undefined,
  mask: AnswerMask,
): KubeObject {
  const about = `${manifest.kind} ${manifest.metadata.name}`;
  const hiddenTexts: string[] = [];
  const restore = (value: unknown, versions: readonly unknown[], path: string): unknown => {
    if (Array.isArray(value))
      return value.map((item, at) =>
        restore(
          item,
          versions.map((list) => sameItem(list, item, at)),
          `${path}[${at}]`,
        ),
      );
    if (isRecord(value)) {
      if (Object.keys(value).some((key) => withoutNumbers(key) !== key))
        throw new ObjectError(
          `${about}: ${path.slice(1)} has a hidden key: expected complete keys`,
        );
      const fields = Object.entries(value).map(([key, one]) => [
        key,
        restore(
          one,
          versions.map((tree) => fieldOf(tree, key)),
          `${path}.${key}`,
        ),
      ]);
      return Object.fromEntries(fields);
    }
    if (typeof value !== "string") return value;
    const [stored, shown] = versions;
    const plain = withoutNumbers(value);
    if (typeof shown === "string" && plain === withoutNumbers(shown)) {
      if (stored !== shown) hiddenTexts.push(writeJson(stored));
      return stored;
    }
    if (plain === value && !value.includes(CUT_MARK) && !(value === HIDDEN && isSecret(manifest)))
      return value;
    throw new ObjectError(
      `${about}: ${path.slice(1)} has a hidden or cut part: expected a complete value, or the unchanged text that get shows for this field`,
    );
  };
  const restored = restore(manifest, [live, live && mask.showObject(live)], "") as KubeObject; // Only texts have changed.
  // An argument is hidden only while it follows its flag.
  const given = writeJson(manifest);
  const visible = writeJson(mask.showObject(restored));
  if (hiddenTexts.some((one) => visible.includes(one) && !given.includes(one)))
    throw new ObjectError(
      `${about}: a hidden value would become visible: expected it after the same flag`,
    );
  return restored;
}

function withoutNumbers(text: string): string {
  return text.replace(PLACEHOLDER, HIDDEN);
}

function fieldOf(tree: unknown, key: string): unknown {
  return isRecord(tree) ? tree[key] : undefined;
}

/** Finds an item by its name, or else by its position. */
function sameItem(list: unknown, item: unknown, at: number): unknown {
  if (!Array.isArray(list)) return undefined;
  const name = fieldOf(item, "name");
  const isHidden = typeof name === "string" && withoutNumbers(name) !== name;
  if (isHidden || fieldOf(list[at], "name") === name) return list[at];
  return list.find((one) => fieldOf(one, "name") === name);
}
