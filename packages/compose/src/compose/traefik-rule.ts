/** Parses the rule of a Traefik router, such as ``Host(`a`) && PathPrefix(`/b`)``. Pure. */

/** One alternative of a rule. A missing field matches everything. */
export interface RuleMatch {
  readonly host?: string | undefined;
  readonly path?: string | undefined;
  readonly isExact?: boolean | undefined;
}

const TOKEN = /`[^`]*`|"[^"]*"|&&|\|\||\w+|\S/g;
const MAX_TOKENS = 1_000;
const MAX_MATCHES = 200;

/** Returns the alternatives. Undefined if the rule is invalid, or tests more than hosts and paths. */
export function parseTraefikRule(rule: string): readonly RuleMatch[] | undefined {
  const tokens = [...(rule.match(TOKEN) ?? [])];
  if (tokens.length > MAX_TOKENS) return undefined;
  const matches = takeAlternatives(tokens);
  return tokens.length === 0 ? matches : undefined;
}

/** Like the other `take` functions, removes what it has parsed from `tokens`. */
function takeAlternatives(tokens: string[]): readonly RuleMatch[] | undefined {
  const found: RuleMatch[] = [];
  do {
    const matches = takeConditions(tokens);
    if (!matches) return undefined;
    found.push(...matches);
  } while (takeToken(tokens, "||"));
  return found;
}

function takeConditions(tokens: string[]): readonly RuleMatch[] | undefined {
  let found: readonly RuleMatch[] = [{}];
  do {
    const matches = takeMatcher(tokens);
    if (!matches || found.length * matches.length > MAX_MATCHES) return undefined;
    const pairs = found.flatMap((one) => matches.map((other) => [one, other] as const));
    // An Ingress cannot test the host or the path twice.
    const isTestedTwice = pairs.some(([one, other]) =>
      Object.keys(one).some((key) => key in other),
    );
    if (isTestedTwice) return undefined;
    found = pairs.map(([one, other]) => ({ ...one, ...other }));
  } while (takeToken(tokens, "&&"));
  return found;
}

function takeMatcher(tokens: string[]): readonly RuleMatch[] | undefined {
  if (takeToken(tokens, "(")) {
    const matches = takeAlternatives(tokens);
    return takeToken(tokens, ")") ? matches : undefined;
  }
  const name = tokens.shift()?.toLowerCase();
  if (!takeToken(tokens, "(")) return undefined;
  const values: string[] = [];
  do {
    const token = tokens.shift() ?? "";
    if (!/^[`"]./.test(token)) return undefined;
    values.push(token.slice(1, -1));
  } while (takeToken(tokens, ","));
  if (!takeToken(tokens, ")")) return undefined;
  if (name === "host") return values.map((host) => ({ host }));
  if (name === "pathprefix") return values.map((path) => ({ path }));
  return name === "path" ? values.map((path) => ({ path, isExact: true })) : undefined;
}

function takeToken(tokens: string[], token: string): boolean {
  if (tokens[0] !== token) return false;
  tokens.shift();
  return true;
}
