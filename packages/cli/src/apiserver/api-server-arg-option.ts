import { Option } from "commander";

/** The parsed value is undefined without the flag. An empty value means "no flags". */
export function apiServerArgOption(): Option {
  return new Option(
    "--apiserver-arg <flag=value>",
    "set a flag of sagong apiserver for admission, authentication, authorization, audit, fairness or encryption; may be repeated",
  ).argParser((text, before: readonly string[] | undefined) =>
    text === "" ? (before ?? []) : [...(before ?? []), `--${text.replace(/^--/, "")}`],
  );
}
