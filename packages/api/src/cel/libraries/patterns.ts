/** Search in strings with regular expressions (k8s.io/apiserver/pkg/cel/library/regex.go). */
import { type Costs, declareMethod, NO_EXTENT, type Overload } from "../language/functions.ts";
import { CelError } from "../language/values.ts";
import { compilePattern } from "../standard/pattern.ts";
import { MATCHED } from "../standard/text-functions.ts";

const searched: Costs = { ...MATCHED, size: (text = NO_EXTENT) => text.size };

export const PATTERNS: readonly Overload[] = [
  declareMethod(
    "string.find(string): string",
    (text: string, expression: string) => {
      const found = findAll(text, expression, 1n);
      return found instanceof CelError ? found : (found[0] ?? "");
    },
    searched,
  ),
  declareMethod("string.findAll(string): list<string>", findAll, searched),
  declareMethod("string.findAll(string, int): list<string>", findAll, searched),
];

function findAll(text: string, expression: string, most = -1n): CelError | readonly string[] {
  const compiled = compilePattern(expression);
  if (compiled instanceof CelError) return new CelError(`Illegal regex: ${compiled.message}`);
  const matcher = compiled.matcher(text);
  const found: string[] = [];
  while ((most < 0n || found.length < most) && matcher.find()) found.push(matcher.group() ?? "");
  return found;
}
