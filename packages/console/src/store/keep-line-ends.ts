/**
 * A browser's text field turns every line end into LF. This gives each line of the edited text the
 * end that it had in the original. New lines end like the first one. Pure.
 */
export function keepLineEnds(original: string, edited: string): string {
  const lines = [...original.matchAll(/([^\r\n]*)(\r\n|\r|\n)/g)];
  const byText = Map.groupBy(lines.toReversed(), ([, text]) => text);
  return edited.replaceAll(
    /([^\n]*)\n/g,
    (_line, text: string) => text + ((byText.get(text)?.pop() ?? lines[0])?.[2] ?? "\n"),
  );
}
