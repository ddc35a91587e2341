/** Finds services that have got another address since a container read its variables. Pure. */
import { SERVICES, type Stored } from "@sagong/api";
import type { Container, Pod, Service } from "@sagong/api/gen/core-v1";
import { type Answer, healthyAnswer, nameOf, problemAnswer } from "../../answer.ts";
import type { Facts } from "../../facts.ts";
import { agoText } from "../../moment-text.ts";
import { restartCommandHelp, startTimeOf } from "./stale-variables.ts";

/** A remark costs the history of a service, so only the youngest services get one. */
const MAX_REMARKS = 10;

/** This is a problem if the container's settings mention the variable, and otherwise a remark. */
export function explainStaleAddresses(facts: Facts, pod: Stored<Pod>): readonly Answer[] {
  const { containers = [], enableServiceLinks = true } = pod.spec ?? {};
  if (!enableServiceLinks || facts.isForeign) return [];
  const answers = containers.flatMap((container) => {
    const startedMs = startTimeOf(pod, container);
    const mentioned = mentionedVariables(container);
    if (Number.isNaN(startedMs) || (facts.isSurvey && mentioned.length === 0)) return [];
    const younger = (facts.list(SERVICES, pod.metadata.namespace) ?? [])
      .filter((service) => createdAtMs(service) >= startedMs)
      .toSorted((a, b) => createdAtMs(b) - createdAtMs(a));
    return younger.flatMap((service, rank) => {
      const variable = `${service.metadata.name.toUpperCase().replaceAll("-", "_")}_SERVICE_HOST`;
      const isUsed = mentioned.includes(variable);
      const isOverridden = container.env?.some(({ name }) => name === variable);
      if (isOverridden || (!isUsed && (facts.isSurvey || rank >= MAX_REMARKS))) return [];
      const move = describeMove(facts, service, startedMs);
      if (!move) return [];
      const [about, text] = [nameOf("service", service), `${move} in ${variable}`];
      return isUsed
        ? problemAnswer(about, text, { help: [restartCommandHelp(facts, pod)] })
        : healthyAnswer(about, `${text}; restart them if they use this variable`);
    });
  });
  const problemsLast = answers.toSorted((a, b) => Number(b.isWell) - Number(a.isWell));
  return [...new Map(problemsLast.map((one) => [one.about, one])).values()];
}

function createdAtMs({ metadata }: Service): number {
  return Date.parse(metadata.creationTimestamp ?? "");
}

function mentionedVariables({ command = [], args = [], env = [] }: Container): readonly string[] {
  const texts = [...command, ...args, ...env.map(({ value = "" }) => value)];
  return texts.join("\n").match(/\w+_SERVICE_HOST\b/g) ?? [];
}

/** Undefined if the service has the address that it had at `startedMs`, or if that is unknown. */
function describeMove(
  facts: Facts,
  { metadata, spec }: Stored<Service>,
  startedMs: number,
): string | undefined {
  const { namespace, name } = metadata;
  const later = facts.changes(SERVICES, { namespace, name }).filter(({ ms }) => ms >= startedMs);
  const old = (later[0]?.before as Service | undefined)?.spec?.clusterIP; // The history is that of a service.
  const creation = later.findLast(({ what }) => what === "created");
  if (!creation || !old || old === "None" || old === spec?.clusterIP) return undefined;
  return `was created again ${agoText(facts.nowMs - creation.ms)} by ${creation.author} with the address ${spec?.clusterIP ?? "None"}, but the running pods still have ${old}`;
}
