/** `semver("1.2.3")`, with its methods (k8s.io/apiserver/pkg/cel/library/semverlib.go). */
import {
  declareFunction,
  declareMethod,
  type Overload,
  READS_FIRST,
} from "../language/functions.ts";
import { type CelType, opaqueType } from "../language/types.ts";
import { CelError, OpaqueValue, type Value } from "../language/values.ts";

/** Grammar of a version (semver.org, 2.0.0). */
const NUMBER = "(0|[1-9]\\d*)";
const PRE_RELEASE = "(?:0|[1-9]\\d*|\\d*[A-Za-z-][0-9A-Za-z-]*)";
const FORM = new RegExp(
  `^${NUMBER}\\.${NUMBER}\\.${NUMBER}(?:-(${PRE_RELEASE}(?:\\.${PRE_RELEASE})*))?(?:\\+[0-9A-Za-z-]+(?:\\.[0-9A-Za-z-]+)*)?$`,
);
const TYPE = opaqueType("kubernetes.Semver");

export class Semver extends OpaqueValue {
  readonly type: CelType = TYPE;
  readonly numbers: readonly bigint[];
  /** The pre-release identifiers, such as `rc` and `1`. */
  readonly before: readonly string[];

  constructor(numbers: readonly bigint[], before: readonly string[]) {
    super();
    this.numbers = numbers;
    this.before = before;
  }

  equals(other: OpaqueValue): boolean {
    return other instanceof Semver && compare(this, other) === 0;
  }
}

/** Parses a version. `isLoose` also accepts `v1.2` and `01.2.3`. */
export function semverOf(text: string, isLoose = false): Semver | CelError {
  const match = FORM.exec(isLoose ? normalizeVersion(text) : text);
  const numbers = match?.slice(1, 4).map(BigInt) ?? [];
  if (!match || numbers.some((number) => number !== BigInt.asUintN(64, number)))
    return new CelError(`${JSON.stringify(text)} is not a semantic version`);
  return new Semver(numbers, match[4]?.split(".") ?? []);
}

function normalizeVersion(text: string): string {
  const [, numbers = "", rest = ""] = /^v?([\d.]*)(.*)/s.exec(text) ?? [];
  const parts = numbers.split(".").map((part) => part.replace(/^0+(?=\d)/, ""));
  // Missing numbers are added only if no suffix follows. In `1.2-rc` the suffix would belong to the
  // missing number.
  while (parts.length < 3 && rest === "") parts.push("0");
  return parts.join(".") + rest;
}

function isSemver(text: string, isLoose = false): boolean {
  return semverOf(text, isLoose) instanceof Semver;
}

const SEMVER = "kubernetes.Semver";

export const VERSIONS: readonly Overload[] = [
  declareFunction(`semver(string): ${SEMVER}`, (text: string) => semverOf(text), READS_FIRST),
  declareFunction(`semver(string, bool): ${SEMVER}`, semverOf, READS_FIRST),
  declareFunction("isSemver(string): bool", (text: string) => isSemver(text), READS_FIRST),
  declareFunction("isSemver(string, bool): bool", isSemver, READS_FIRST),
  // The numbers are unsigned. Go converts the largest ones to negative ints.
  ...["major", "minor", "patch"].map((name, i) =>
    declareMethod(`${SEMVER}.${name}(): int`, ({ numbers }: Semver): Value =>
      BigInt.asIntN(64, numbers[i] ?? 0n),
    ),
  ),
  declareMethod(
    `${SEMVER}.isLessThan(${SEMVER}): bool`,
    (a: Semver, b: Semver) => compare(a, b) < 0,
  ),
  declareMethod(
    `${SEMVER}.isGreaterThan(${SEMVER}): bool`,
    (a: Semver, b: Semver) => compare(a, b) > 0,
  ),
  declareMethod(`${SEMVER}.compareTo(${SEMVER}): int`, (a: Semver, b: Semver) =>
    BigInt(compare(a, b)),
  ),
];

/**
 * Order of versions (semver.org, section 11): a pre-release comes before its release. Its numeric
 * identifiers are compared as numbers and come before words.
 */
function compare(a: Semver, b: Semver): number {
  for (const [i, number] of a.numbers.entries()) {
    const other = b.numbers[i] ?? 0n;
    if (number !== other) return number < other ? -1 : 1;
  }
  if (a.before.length === 0 || b.before.length === 0)
    return Math.sign(b.before.length - a.before.length);
  for (const [i, part] of a.before.entries()) {
    const other = b.before[i];
    if (other === undefined) return 1;
    if (part === other) continue;
    const [isNumber, isOtherNumber] = [/^\d+$/.test(part), /^\d+$/.test(other)];
    if (isNumber !== isOtherNumber) return isNumber ? -1 : 1;
    const isLess = isNumber ? BigInt(part) < BigInt(other) : part < other;
    return isLess ? -1 : 1;
  }
  return a.before.length < b.before.length ? -1 : 0;
}
