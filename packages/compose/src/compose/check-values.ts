/** Checks fields for which Compose allows only certain values. Other values would be ignored. Pure. */
import { type Fields, unexpected } from "../source/fields.js";
import { entriesOf } from "./canonical-service.js";

interface Rule {
  readonly allowed: RegExp;
  readonly expected: string;
}

const PULL_POLICY: Rule = {
  allowed: /^(?:always|never|missing|if_not_present|build|refresh|daily|weekly|every_\w+)$/,
  expected: "always, never, missing, build, daily, weekly or every_12h",
};
const MODE: Rule = {
  allowed: /^(?:replicated|global)(?:-job)?$/,
  expected: "replicated, global, replicated-job or global-job",
};
const PORT_MODE: Rule = { allowed: /^(?:host|ingress)$/, expected: "host or ingress" };
const TARGET: Rule = {
  allowed: /^(?:\/|[A-Za-z]:)/,
  expected: "an absolute path in the container",
};

/** Throws `ImportError` for the first invalid value. */
export function checkValues(service: Fields): void {
  const deploy = service.fields("deploy");
  check(service, "pull_policy", PULL_POLICY);
  check(deploy, "mode", MODE);
  for (const port of entriesOf(service, "ports")) check(port, "mode", PORT_MODE);
  for (const volume of entriesOf(service, "volumes")) check(volume, "target", TARGET);
}

/** Checks one field. An empty value is accepted, because a missing variable expands to it. */
function check(fields: Fields, key: string, { allowed, expected }: Rule): void {
  const text = fields.text(key) ?? "";
  if (text !== "" && !allowed.test(text)) throw unexpected(fields.at(key), text, expected);
}
