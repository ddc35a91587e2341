/** Describes an option in help texts, with its choices and its default as users write them. */
import { Option } from "commander";

const UNITS: readonly (readonly [string, number])[] = [
  ["h", 3_600_000],
  ["m", 60_000],
  ["s", 1_000],
];

type DefaultValue = string | number | boolean | readonly string[];

/** A flag whose `values` the help lists and the shell completes. Its command checks the value. */
export function valuesOption(flags: string, about: string, values: readonly string[]): Option {
  const description = `${about}: ${values.slice(0, -1).join(", ")} or ${values.at(-1)}`;
  return Object.assign(new Option(flags, description), { values });
}

export function optionDescription(option: Option): string {
  const { description, argChoices } = option;
  const value = defaultText(option);
  const facts = [
    ...(argChoices ? [`choices: ${argChoices.join(", ")}`] : []),
    ...(value === "" ? [] : [`default: ${value}`]),
  ];
  return facts.length === 0 ? description : `${description} (${facts.join("; ")})`;
}

/** The option's default value, written as on a command line. */
export function defaultValueText(option: Option): string {
  return option.isBoolean() ? String(option.defaultValue ?? false) : defaultText(option);
}

/** Empty if the default needs no mention: a switch that is off, or an empty list. */
function defaultText(option: Option): string {
  const value = option.defaultValue as DefaultValue | undefined;
  if (value === undefined) return "";
  if (option.isBoolean()) return value === true ? "true" : "";
  if (!option.required && !option.optional) return "";
  if (option.defaultValueDescription !== undefined) return option.defaultValueDescription;
  if (typeof value === "number" && option.flags.endsWith("<duration>")) return durationText(value);
  return typeof value === "object" ? value.join(",") : String(value);
}

/** The shortest form that the flags accept: 8760h, 5m, 30s or 500ms. */
function durationText(ms: number): string {
  if (ms === 0) return "0";
  const [unit, unitMs] = UNITS.find(([, size]) => ms % size === 0) ?? ["ms", 1];
  return `${ms / unitMs}${unit}`;
}
