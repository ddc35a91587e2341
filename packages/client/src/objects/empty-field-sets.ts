/** Quotes inside of strings are escaped, so this text is never part of a string. */
const START = '"fieldsType":"FieldsV1","fieldsV1":{';
const [QUOTE, BACKSLASH, OPEN, CLOSE] = [0x22, 0x5c, 0x7b, 0x7d];

/**
 * Empties the field sets of `managedFields` in JSON, and keeps the managers and times. Their many
 * small objects are the slowest part of a list to parse. Pure.
 */
export function emptyFieldSets(json: string): string {
  const parts: string[] = [];
  let from = 0;
  for (let at = json.indexOf(START); at >= 0; at = json.indexOf(START, from)) {
    parts.push(json.slice(from, at + START.length));
    from = findClosingBrace(json, at + START.length);
  }
  return [...parts, json.slice(from)].join("");
}

function findClosingBrace(json: string, from: number): number {
  let depth = 1;
  let isInString = false;
  for (let at = from; at < json.length; at++) {
    const code = json.charCodeAt(at);
    if (code === QUOTE) isInString = !isInString;
    else if (code === BACKSLASH) at++;
    else if (code === OPEN && !isInString) depth++;
    else if (code === CLOSE && !isInString && --depth === 0) return at;
  }
  return json.length;
}
