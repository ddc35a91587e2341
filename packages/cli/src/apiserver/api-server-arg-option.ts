import { resolve } from "node:path";
import { Option } from "commander";

/** A flag whose value is a path. `-` is the standard output. */
const FILE_FLAG = /^(--[\w-]+-(?:file|config|path)=)(?!-$)(.+)$/s;

/** The parsed value is undefined without the flag. An empty value means "no flags". */
export function apiServerArgOption(): Option {
  return new Option(
    "--apiserver-arg <flag=value>",
    "set a flag of sagong apiserver for admission, authentication, authorization, audit, fairness or encryption; may be repeated",
  ).argParser((text, before: readonly string[] | undefined = []) => {
    if (text === "") return before;
    const arg = `--${text.replace(/^--/, "")}`;
    // A later start may run in another folder.
    const [, flag, path = ""] = FILE_FLAG.exec(arg) ?? [];
    return [...before, flag === undefined ? arg : `${flag}${resolve(path)}`];
  });
}
