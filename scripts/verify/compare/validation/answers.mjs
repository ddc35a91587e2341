// @ts-check
/**
 * The answer of a server as a short text: "ok", or the status code and the fields that it names. An
 * answers file lists the case numbers for each answer.
 */

/**
 * @param {number} code
 * @param {{ details?: { causes?: readonly { field?: string }[] } }} body
 */
export function answerOf(code, body) {
  if (code < 300) return "ok";
  const fields = (body.details?.causes ?? []).map(({ field = "" }) => field);
  return [code, ...[...new Set(fields)].toSorted()].join(" ");
}

/**
 * @typedef {Readonly<Record<string, string>>} Kept numbers of cases by answer, for example `0-4 7
 * 9-12`
 */

/** @param {readonly string[]} answers @returns {Kept} */
export function packAnswers(answers) {
  /** @type {Map<string, number[]>} */
  const places = new Map();
  for (const [i, answer] of answers.entries())
    places.set(answer, [...(places.get(answer) ?? []), i]);
  return Object.fromEntries([...places].map(([answer, numbers]) => [answer, rangesOf(numbers)]));
}

/** @param {readonly number[]} numbers in order */
function rangesOf(numbers) {
  /** @type {[number, number][]} */
  const ranges = [];
  for (const number of numbers) {
    const last = ranges.at(-1);
    if (last && last[1] === number - 1) last[1] = number;
    else ranges.push([number, number]);
  }
  return ranges.map(([from, to]) => (from === to ? `${from}` : `${from}-${to}`)).join(" ");
}

/** @param {Kept} kept @returns {readonly string[]} */
export function unpackAnswers(kept) {
  /** @type {string[]} */
  const answers = [];
  for (const [answer, ranges] of Object.entries(kept)) {
    for (const range of ranges.split(" ")) {
      const [from = 0, to = from] = range.split("-").map(Number);
      for (let i = from; i <= to; i++) answers[i] = answer;
    }
  }
  return answers;
}
