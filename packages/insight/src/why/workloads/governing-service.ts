/** Checks the service that gives the pods of a stateful set their DNS names. Pure. */
import { SERVICES, type Stored } from "@sagong/api";
import type { StatefulSet } from "@sagong/api/gen/apps-v1";
import { matchesLabels } from "@sagong/api/selectors";
import { type Answer, nameOf, problemAnswer } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { explainAbsence } from "../broken-reference.ts";
import { remarkInSurvey } from "../remarks.ts";

/**
 * A single pod has no peers that need its name, so a fault is then only a remark. A survey also
 * needs a sign that the pods use these names.
 */
export function explainGoverningService(facts: Facts, set: Stored<StatefulSet>): readonly Answer[] {
  const { serviceName: name, replicas = 1, template } = set.spec ?? {};
  if (!name || replicas === 0) return [];
  const { namespace } = set.metadata;
  const service = facts.find(SERVICES, { namespace, name });
  if (service === undefined) return [];
  const [about, field] = [nameOf("statefulset", set), "spec.serviceName"];
  const verb = "gets the DNS names of its pods from";
  const namesPeers = JSON.stringify(template?.spec ?? {}).includes(`.${name}`);
  const judge = (answer: Answer): Answer => {
    if (answer.change) return answer;
    if (replicas === 1) return { ...answer, isWell: true, help: [] };
    return namesPeers ? answer : remarkInSurvey(facts, answer);
  };
  if (service === "absent") {
    const reference = { resource: SERVICES, namespace, name, field };
    return [judge(explainAbsence(facts, { about, verb }, reference))];
  }
  const { clusterIP, selector: matchLabels } = service.spec ?? {};
  const start = `${verb} service/${name}, which`;
  if (matchLabels && !matchesLabels({ matchLabels }, template?.metadata?.labels)) {
    const help = [`give service/${name} the selector of ${about}`];
    return [judge(problemAnswer(about, `${start} does not select them`, { field, help }))];
  }
  if (!clusterIP || clusterIP === "None") return [];
  const help = [`create service/${name} again with clusterIP: None`];
  return [judge(problemAnswer(about, `${start} is not headless`, { field, help }))];
}
