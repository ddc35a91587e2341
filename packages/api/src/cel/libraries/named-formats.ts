/** Checks of names: `format.dns1123Label().validate(name)` (k8s.io/apiserver/pkg/cel/library/format.go). */
import {
  dnsLabelErrors,
  dns1035LabelErrors,
  dnsSubdomainErrors,
  labelValueErrors,
  qualifiedNameErrors,
} from "../../meta/names.ts";
import { requestUriError } from "../../meta/request-uri.ts";
import { formatCheck } from "../../meta/value-formats.ts";
import {
  declareFunction,
  declareMethod,
  NO_EXTENT,
  type Overload,
  traversalCost,
} from "../language/functions.ts";
import { type CelType, opaqueType } from "../language/types.ts";
import { OpaqueValue, Optional } from "../language/values.ts";

const TYPE = opaqueType("kubernetes.NamedFormat");

type FormatValidator = (text: string) => readonly string[];

class NamedFormat extends OpaqueValue {
  readonly type: CelType = TYPE;
  readonly name: string;
  readonly errorsOf: FormatValidator;

  constructor(name: string, errorsOf: FormatValidator) {
    super();
    this.name = name;
    this.errorsOf = errorsOf;
  }

  equals(other: OpaqueValue): boolean {
    return other instanceof NamedFormat && other.name === this.name;
  }
}

/** Checks a name prefix. The prefix may end with a dash, because a suffix follows. */
function prefixCheck(errorsOf: FormatValidator): FormatValidator {
  return (text) => errorsOf(text.replace(/.-$/, "a"));
}

function schemaFormatCheck(format: string, error: string): FormatValidator {
  return (text) => (formatCheck(format)?.(text) ? [] : [error]);
}

const FORMATS: Readonly<Record<string, FormatValidator>> = {
  dns1123Label: dnsLabelErrors,
  dns1123Subdomain: dnsSubdomainErrors,
  dns1035Label: dns1035LabelErrors,
  qualifiedName: qualifiedNameErrors,
  dns1123LabelPrefix: prefixCheck(dnsLabelErrors),
  dns1123SubdomainPrefix: prefixCheck(dnsSubdomainErrors),
  dns1035LabelPrefix: prefixCheck(dns1035LabelErrors),
  labelValue: labelValueErrors,
  uri: (text) => {
    const error = requestUriError(text);
    return error === undefined ? [] : [error];
  },
  uuid: schemaFormatCheck("uuid", "does not match the UUID format"),
  byte: schemaFormatCheck("byte", "invalid base64"),
  date: schemaFormatCheck("date", "invalid date"),
  datetime: schemaFormatCheck("datetime", "invalid datetime"),
};
const VALUES: ReadonlyMap<string, NamedFormat> = new Map(
  Object.entries(FORMATS).map(([name, errorsOf]) => [name, new NamedFormat(name, errorsOf)]),
);

/** The cost of these formats' longest regular expression, which is a quarter of its length. */
const EXPRESSION_COST = 32;

export const NAMED_FORMATS: readonly Overload[] = [
  declareFunction("format.named(string): optional<kubernetes.NamedFormat>", (name: string) => {
    const format = VALUES.get(name);
    return format ? new Optional(format) : Optional.none;
  }),
  ...[...VALUES].map(([name, format]) =>
    declareFunction(`format.${name}(): kubernetes.NamedFormat`, () => format),
  ),
  declareMethod(
    "kubernetes.NamedFormat.validate(string): optional<list<string>>",
    ({ errorsOf }: NamedFormat, text: string) => {
      const errors = errorsOf(text);
      return errors.length === 0 ? Optional.none : new Optional(errors);
    },
    { cost: (_, text = NO_EXTENT) => traversalCost(text.size + 1) * EXPRESSION_COST },
  ),
];
