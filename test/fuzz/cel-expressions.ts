/** Generates CEL expressions of a wanted type, from all functions that the environment declares. */
import { kubernetesEnvironment, type Overload, typeText } from "@sagong/api/cel";
import type { Dice } from "./dice.ts";

const words = (text: string): string[] => text.split(" ");
const LITERALS: Readonly<Record<string, readonly string[]>> = {
  bool: words("true false"),
  int: words("0 1 2 -1 7 0x10 1000000 9223372036854775807 -9223372036854775808"),
  uint: words("0u 1u 3u 18446744073709551615u"),
  double: words("0.0 -0.0 1.0 -2.5 1e21 1e308 5e-324 (0.0/0.0) (1.0/0.0)"),
  string: words(
    String.raw`'' 'a' 'abcabc' "é😀" '\u0041\n' r'\d+' '''a'b''' '1' '-1.5' 'true' '%s' '%d%.2f' '%.999999999f' '%x' '(a*)*$' '[' ` +
      "'1h2m' '1e3' '5Mi' '1e999999999' '1.2.3' '1.0.0-a+b' '10.0.0.1' '::1' '10.0.0.0/8' 'https://a:1/b?c=d' " +
      "'2030-01-02T03:04:05Z' '0001-01-01T00:00:00Z' 'Europe/Berlin' '+01:00' 'uuid'",
  ),
  bytes: words(String.raw`b'' b'a' b'\xff\000'`),
  "google.protobuf.Duration": words("duration('1h') duration('-1ns') duration('2562047h')"),
  "google.protobuf.Timestamp": words("timestamp(0) timestamp('9999-12-31T23:59:59Z')"),
  "kubernetes.Quantity": words("quantity('1') quantity('1.5Gi') quantity('-1e30')"),
  "kubernetes.Semver": words("semver('1.2.3') semver('1.2.3-a.1')"),
  "kubernetes.URL": words(
    "url('https://a:1/b%20c?d=e&d=f') url('/a') url('DB://u:p@a:1,b:2/c') url('//%c3%a9/(%41)é#b') " +
      "url('https://[fe80::1%25eth0]:1?a=%zz&b;c=1&d=e+f') url('mailto:a@b')",
  ),
  "kubernetes.NamedFormat": words("format.dns1123Label() format.uuid()"),
  "net.IP": words("ip('10.0.0.1') ip('fe80::1')"),
  "net.CIDR": words("cidr('10.0.0.1/8') cidr('::/0')"),
};
export const CEL_TYPES: readonly string[] = [
  ...words(
    "bool bool int int string string list(int) list(string) map(string, int)".replace(", ", ","),
  ),
  ...Object.keys(LITERALS),
];

const OVERLOADS = [...kubernetesEnvironment().functions.values()]
  .flat()
  .filter(({ name }) => !/^[@_]\w/.test(name) || name === "@in");

export function expression(dice: Dice, type: string, depth: number): string {
  const of = (inner: string): string => expression(dice, inner, depth - 1);
  if (depth <= 0 || dice.oneIn(6)) return literal(dice, type, depth);
  if (dice.oneIn(4)) {
    const [item, range] = [
      dice.pick(["int", "string"]),
      dice.pick(["list(int)", "list(string)", "map(string,int)"]),
    ];
    return dice.choose(
      () => `(${of("bool")} ? ${of(type)} : ${of(type)})`,
      () => `(${of(`list(${type})`)})[${dice.below(2)}]`,
      () => `{'a': ${of(type)}}.?${dice.pick(["a", "b"])}.orValue(${of(type)})`,
      () => `(${of(range)}).map(x, ${of(type)})[0]`,
      () =>
        type === "bool"
          ? `(${of(range)}).${dice.pick(["all", "exists", "exists_one"])}(x, dyn(x) ${dice.pick(["==", "<"])} ${of(item)})`
          : `dyn(${of(type)})`,
      () =>
        type === "bool"
          ? `(${of(type)} ${dice.pick(["&&", "||"])} ${of(type)})`
          : `dyn(${of(dice.pick(CEL_TYPES))})`,
    );
  }
  // Each type parameter is bound to one simple type, often the wanted type.
  const bound = dice.pick([type, /\((\w+)\)/.exec(type)?.[1] ?? "int", "int", "string"]);
  const bind = (text: string): string =>
    text.replaceAll(" ", "").replaceAll(/\b(?:[A-Z]|dyn)\b/g, bound);
  const fitting = SIGNATURES.filter(
    ({ result }) => (result.includes("?") ? result.replaceAll("?", bound) : result) === type,
  );
  if (fitting.length === 0) return literal(dice, type, depth);
  const { overload } = dice.pick(fitting);
  return call(
    overload,
    overload.params.map((param) => of(bind(typeText(param)))),
  );
}

const SIGNATURES = OVERLOADS.map((overload) => ({
  overload,
  result: typeText(overload.result)
    .replaceAll(" ", "")
    .replaceAll(/\b(?:[A-Z]|dyn)\b/g, "?"),
}));

function call({ name, isMember }: Overload, [first, ...rest]: readonly string[]): string {
  if (isMember) return `(${first}).${name}(${rest.join(", ")})`;
  if (name === "@in") return `(${first} in ${rest[0]})`;
  if (/^[a-z]/.test(name)) return `${name}(${[first, ...rest].join(", ")})`;
  // An operator has an underscore for each operand.
  const operands = [first, ...rest];
  return `(${name.replaceAll("_", () => `(${operands.shift()})`)})`;
}

function literal(dice: Dice, type: string, depth: number): string {
  const [, outer, inner = ""] = /^(\w+)\((.*)\)$/.exec(type) ?? [];
  const of = (item: string): string => expression(dice, item, depth - 1);
  if (outer === "list")
    return `[${dice.list(Number(!dice.oneIn(8)), 3, () => of(inner)).join(", ")}]`;
  if (outer === "optional_type")
    return dice.oneIn(3) ? "optional.none()" : `optional.of(${of(inner)})`;
  if (outer !== "map") return dice.pick(LITERALS[type] ?? ["null"]);
  const [key = "", ...value] = inner.split(",");
  return `{${dice.list(0, 2, () => `${of(key)}: ${of(value.join(","))}`).join(", ")}}`;
}
