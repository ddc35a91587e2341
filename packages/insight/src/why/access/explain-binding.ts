/** Explains role bindings that grant nothing. Pure. */
import { type Resource, SERVICE_ACCOUNTS, type Stored } from "@sagong/api";
import type { ClusterRoleBinding, RoleBinding } from "@sagong/api/gen/rbac-v1";
import { formatCount } from "@sagong/base";
import { referencesOf } from "../../references/references-of.ts";
import { type Answer, combineProblems, healthyAnswer, nameOf } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { explainBrokenReferences } from "../broken-reference.ts";
import { remarkInSurvey } from "../remarks.ts";

export function explainBinding(
  facts: Facts,
  resource: Resource,
  binding: Stored<ClusterRoleBinding | RoleBinding>,
): Answer {
  const about = nameOf(resource.kind.toLowerCase(), binding);
  const { roleRef, subjects = [], metadata } = binding;
  const role = `${roleRef.kind.toLowerCase()}/${roleRef.name}`;
  const healthy = healthyAnswer(
    about,
    `grants ${role} to ${formatCount(subjects.length, "subject")}`,
  );
  // The built-in bindings also name the accounts of controllers that are turned off.
  if (
    metadata.labels?.["kubernetes.io/bootstrapping"] !== undefined ||
    metadata.name.startsWith("system:")
  )
    return healthy;
  const references = referencesOf(resource, binding);
  const accounts = references.filter((one) => one.resource === SERVICE_ACCOUNTS);
  const roles = references.filter((one) => !accounts.includes(one));
  const missing = explainBrokenReferences(
    facts,
    { about, verb: "grants nothing: its subject is" },
    accounts,
  );
  const problems = [
    ...explainBrokenReferences(facts, { about, verb: "grants nothing: it names" }, roles),
    ...(missing.length === subjects.length ? missing : []),
  ];
  const answer = combineProblems(about, problems) ?? healthy;
  // Installers bind roles and accounts that optional parts bring along. Only a deletion is alarming.
  return problems.some(({ change }) => change) ? answer : remarkInSurvey(facts, answer);
}
