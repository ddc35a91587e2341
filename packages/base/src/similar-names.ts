/** Finds existing names that are similar to a misspelled one. Pure. */

/** Maximum number of differing characters. They must be adjacent. */
const SLIP_MAX = 2;

/** The similar names, the most similar one first. */
export function similarNames(name: string, known: Iterable<string>): readonly string[] {
  return [...known]
    .map((one) => ({ one, length: differenceLength(one, name) }))
    .filter(({ one, length }) => one !== name && length <= SLIP_MAX && length < one.length)
    .toSorted((a, b) => a.length - b.length)
    .map(({ one }) => one);
}

/** Text for the end of an error message: ` (did you mean nodes?)`, or empty if no name is similar. */
export function didYouMean(name: string, known: Iterable<string>): string {
  const [meant] = similarNames(name, known);
  return meant === undefined ? "" : ` (did you mean ${meant}?)`;
}

/** Number of letters left in the longer name after the common prefix and suffix are removed. */
function differenceLength(a: string, b: string): number {
  const longer = Math.max(a.length, b.length);
  const shorter = Math.min(a.length, b.length);
  let start = 0;
  while (start < shorter && a[start] === b[start]) start++;
  let end = 0;
  while (end < shorter - start && a.at(-1 - end) === b.at(-1 - end)) end++;
  return longer - start - end;
}
