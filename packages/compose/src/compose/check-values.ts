/** Checks fields for which Compose allows only certain values. Other values would be ignored. Pure. */
import { type Fields, unexpectedValueError } from "../source/fields.ts";
import { entriesOf } from "./canonical-service.ts";

interface ValueRule {
  readonly allowed: RegExp;
  readonly expected: string;
}

const PULL_POLICY: ValueRule = {
  allowed: /^(?:always|never|missing|if_not_present|build|refresh|daily|weekly|every_\w+)$/,
  expected: "always, never, missing, build, daily, weekly or every_12h",
};
const MODE: ValueRule = {
  allowed: /^(?:replicated|global)(?:-job)?$/,
  expected: "replicated, global, replicated-job or global-job",
};
const PORT_MODE: ValueRule = { allowed: /^(?:host|ingress)$/, expected: "host or ingress" };
const TARGET: ValueRule = {
  allowed: /^(?:\/|[A-Za-z]:)/,
  expected: "an absolute path in the container",
};

/** Throws `ImportError` for the first invalid value. */
export function checkValues(service: Fields): void {
  const deploy = service.fields("deploy");
  checkField(service, "pull_policy", PULL_POLICY);
  checkField(deploy, "mode", MODE);
  for (const port of entriesOf(service, "ports")) checkField(port, "mode", PORT_MODE);
  for (const volume of entriesOf(service, "volumes")) checkField(volume, "target", TARGET);
}

/** Checks one field. An empty value is accepted, because a missing variable expands to it. */
function checkField(fields: Fields, key: string, { allowed, expected }: ValueRule): void {
  const text = fields.text(key) ?? "";
  if (text !== "" && !allowed.test(text))
    throw unexpectedValueError(fields.at(key), text, expected);
}
