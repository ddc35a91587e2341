/** Hides the values of Secrets in a text that quotes logs. Pure. */

/** Shorter values, such as `1` and `on`, occur in every text. */
const VALUE_LENGTH_MIN = 4;
/** A log may have only a part of a value: a long word, the end of `--key=…`, or a URL's password. */
const PARTS = [/[^\r\n]+/g, /[^\s:@/=&?,;"'\\]{8,}/g, /(?<==)[^\s&;"']+/g, /(?<=:)[^\s:@]+(?=@)/g];
/** A quoted line may be cut in the middle of a value, so its beginning is enough. */
const PREFIX_LENGTH = 12;

/** Prepares the values once, for many texts. */
export function createSecretMask(
  values: readonly string[],
  hide: (run: string) => string = () => "***",
): (text: string) => string {
  const parts = values
    .flatMap((value) => PARTS.flatMap((form) => value.match(form) ?? []))
    .map((part) => part.trim())
    .filter((part) => part.length >= VALUE_LENGTH_MIN);
  const unique = new Set(parts);
  return (text) =>
    maskParts(text, unique).replaceAll(/\0+/g, (run, at: number) =>
      hide(text.slice(at, at + run.length)),
    );
}

/** Overwrites each character of a part with NUL. */
function maskParts(text: string, parts: ReadonlySet<string>): string {
  // All parts are searched in the original, because they may overlap.
  const masked = text.split("");
  for (const part of parts) {
    const prefix = part.slice(0, PREFIX_LENGTH);
    for (let at = text.indexOf(prefix); at >= 0; at = text.indexOf(prefix, at))
      for (let i = 0; i < part.length && text[at] === part[i]; i++) masked[at++] = "\0";
  }
  return masked.join("");
}
