/** Keeps a variable that is not set, as after a forgotten `.env`, from replacing a live secret. Pure. */
import type { KubeObject } from "@sagong/api";
import type { Secret } from "@sagong/api/gen/core-v1";
import { CommandError } from "@sagong/client/session";
import type { Remark } from "@sagong/compose";

/** Throws `CommandError`. The objects must be normalized. */
export function checkUnsetVariables(
  remarks: readonly Remark[],
  { objects, live }: Readonly<Record<"objects" | "live", readonly KubeObject[]>>,
): void {
  const unset = remarks.filter(({ isUnset }) => isUnset);
  if (unset.length === 0) return;
  const wanted = secretValues(objects);
  const lost = [...secretValues(live)].filter(([place, { key, value }]) => {
    const now = wanted.get(place)?.value;
    if (now !== undefined) return now.length < value.length && hasOnlyPartsOf(now, value);
    return value !== "" && unset.some(({ path }) => path.endsWith(`.${key}`));
  });
  if (lost.length === 0) return;
  const keys = new Set(lost.map(([, { key }]) => key));
  const lines = [
    `This release would empty or shorten the live value of ${[...keys].join(", ")}, because variables are not set:`,
    ...unset.map(({ path, text }) => `  ${path}: ${text}`),
    "Set them in .env or in the shell. To release an empty value, set the variable to an empty text.",
  ];
  throw new CommandError(lines.join("\n"));
}

/** The decoded entries of all Secrets, by the Secret's name and the key. */
function secretValues(
  objects: readonly KubeObject[],
): ReadonlyMap<string, { readonly key: string; readonly value: string }> {
  const secrets: readonly Secret[] = objects.filter(({ kind }) => kind === "Secret");
  return new Map(
    secrets.flatMap(({ metadata, data = {} }) =>
      Object.entries(data).map(([key, encoded]) => [
        `${metadata.name}/${key}`,
        { key, value: Buffer.from(encoded, "base64").toString("latin1") },
      ]),
    ),
  );
}

/** Whether `text` is what remains of `whole` after cuts, such as a URL without its password. */
function hasOnlyPartsOf(text: string, whole: string): boolean {
  let found = 0;
  for (const character of whole) if (character === text[found]) found++;
  return found === text.length;
}
