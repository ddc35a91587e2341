/**
 * Parses the indexes of an indexed job, such as `1,3-5,7`. They must be sorted, and less than the
 * number of completions.
 */

/** The number of indexes in the text. Throws `IndexError`. */
export function countIndexes(text: string, completions: number): number {
  return indexRanges(text, completions).reduce((sum, [first, last]) => sum + last - first + 1, 0);
}

type IndexRange = readonly [first: number, last: number];

export class IndexError extends Error {
  override readonly name: string = "IndexError";
}

/** The ranges in the text. Throws `IndexError`. */
export function indexRanges(text: string, completions: number): readonly IndexRange[] {
  if (text === "") return [];
  let previous = -1;
  return text.split(",").map((part) => {
    const [first = "", last, ...more] = part.split("-");
    if (more.length > 0) {
      const rule = "an index interval can have at most two parts separated by '-'";
      const fragment = JSON.stringify(part);
      throw new IndexError(`the fragment ${fragment} violates the requirement that ${rule}`);
    }
    const from = parseIndex(first, completions);
    if (previous >= from) throw notIncreasingError(previous, from);
    const to = last === undefined ? from : parseIndex(last, completions);
    if (last !== undefined && from >= to) throw notIncreasingError(from, to);
    previous = to;
    return [from, to] as const;
  });
}

function parseIndex(text: string, completions: number): number {
  const shown = JSON.stringify(text);
  if (!/^\d+$/.test(text))
    throw new IndexError(`cannot convert string to integer for index: ${shown}`);
  if (Number(text) >= completions) throw new IndexError(`too large index: ${shown}`);
  return Number(text);
}

function notIncreasingError(previous: number, current: number): IndexError {
  return new IndexError(`non-increasing order, previous: ${previous}, current: ${current}`);
}

/** Describes the error of the text. Undefined if it is valid. */
export function indexesError(text: string, completions: number): string | undefined {
  try {
    indexRanges(text, completions);
    return undefined;
  } catch (error) {
    if (error instanceof IndexError) return error.message;
    throw error;
  }
}
