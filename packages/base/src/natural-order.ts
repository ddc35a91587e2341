/**
 * Compares strings so that embedded numbers sort by value: web-2 before web-10. Letters are
 * compared by code, as in Go. For use with `toSorted`.
 */
export function naturalOrder(a: string, b: string): number {
  const length = Math.min(a.length, b.length);
  let at = 0;
  while (at < length && a.charCodeAt(at) === b.charCodeAt(at)) at++;
  if (at === length) return a.length - b.length;
  while (at > 0 && isDigit(a.charCodeAt(at - 1))) at--; // The number may begin before the difference.
  const areNumbers = isDigit(a.charCodeAt(at)) && isDigit(b.charCodeAt(at));
  return (areNumbers && numberAt(a, at) - numberAt(b, at)) || (a < b ? -1 : 1);
}

function numberAt(text: string, start: number): number {
  let end = start;
  while (isDigit(text.charCodeAt(end))) end++;
  return Number(text.slice(start, end));
}

function isDigit(code: number): boolean {
  return code >= 48 && code <= 57;
}
