/** Explains admission webhooks and API services whose servers do not answer. Pure. */
import { NAMESPACES, type Resource, SERVICES, type Stored } from "@sagong/api";
import type { APIService } from "@sagong/api/gen/apiregistration-v1";
import type { ObjectMeta } from "@sagong/api/gen/meta-v1";
import { matchesLabels } from "@sagong/api/selectors";
import { formatCount } from "@sagong/base";
import {
  WEBHOOK_CONFIGURATIONS,
  type WebhookConfiguration,
} from "../../references/webhook-resources.ts";
import { type Answer, combineProblems, healthyAnswer, nameOf, problemAnswer } from "../answer.ts";
import type { Facts } from "../facts.ts";
import { explainAbsence } from "../broken-reference.ts";
import { explainNoEndpoints, type PodsExplainer } from "../services/explain-endpoints.ts";
import { matchedPods, portsText } from "../services/service-pods.ts";
import { subjectOf } from "../subjects.ts";

type Webhook = NonNullable<WebhookConfiguration["webhooks"]>[number];

interface ServiceCall {
  readonly about: string;
  /** The words before the service. */
  readonly verb: string;
  readonly field: string;
  readonly service: {
    readonly namespace?: string | undefined;
    readonly name?: string | undefined;
    readonly port?: number | undefined;
  };
  readonly explainPods: PodsExplainer;
}

export interface LocatedConfiguration {
  readonly resource: Resource<WebhookConfiguration>;
  readonly object: Stored<WebhookConfiguration>;
}

export function explainWebhooks(
  facts: Facts,
  configuration: LocatedConfiguration,
  explainPods: PodsExplainer,
): Answer {
  const { resource, object } = configuration;
  const about = nameOf(resource.kind.toLowerCase(), object);
  const { webhooks = [] } = object;
  const problems = webhooks.flatMap(
    (_, index) => explainWebhook(facts, { ...configuration, index }, explainPods) ?? [],
  );
  return (
    combineProblems(about, problems) ??
    healthyAnswer(about, `has ${formatCount(webhooks.length, "webhook")}, and no fault was found`)
  );
}

/** Explains the webhook that an error of the API server names. Undefined if it names none. */
export function explainWebhookError(
  facts: Facts,
  message: string,
  explainPods: PodsExplainer,
): Answer | undefined {
  const [, failed, denying] =
    /failed calling webhook "([^"]+)"|admission webhook "([^"]+)" denied/.exec(message) ?? [];
  const name = failed ?? denying;
  if (name === undefined) return undefined;
  for (const resource of WEBHOOK_CONFIGURATIONS) {
    for (const object of facts.list(resource) ?? []) {
      const index = object.webhooks?.findIndex((one) => one.name === name) ?? -1;
      if (index < 0) continue;
      const known = failed
        ? explainWebhook(facts, { resource, object, index }, explainPods)
        : undefined;
      const reason = message
        .slice(message.indexOf(`"${name}"`) + name.length + 2)
        .replace(/^:? /, "");
      const text = `has the webhook ${name}, which ${failed ? "cannot be called: " : ""}${reason}`;
      return (
        known ??
        problemAnswer(nameOf(resource.kind.toLowerCase(), object), text, {
          field: `webhooks[${index}]`,
        })
      );
    }
  }
  return undefined;
}

const TIMEOUT = /deadline exceeded|timeout|timed out|time allotted/i;
const DEFAULT_TIMEOUT_SECONDS = 10;
/** Webhooks that may wait this long can use up the time of a request. */
const REQUEST_SECONDS = 30;

/** A timeout names no webhook if their failures are ignored. Names those that the pod must pass. */
export function explainSlowWebhooks(
  facts: Facts,
  message: string,
  pod: ObjectMeta,
): readonly Answer[] {
  if (!TIMEOUT.test(message)) return [];
  const called = WEBHOOK_CONFIGURATIONS.flatMap((resource) =>
    (facts.list(resource) ?? []).flatMap((object) =>
      (object.webhooks ?? []).flatMap((webhook, index) => {
        const seconds = webhook.timeoutSeconds ?? DEFAULT_TIMEOUT_SECONDS;
        const isIgnored = webhook.failurePolicy === "Ignore";
        const about = nameOf(resource.kind.toLowerCase(), object);
        return isIgnored && checksPods(facts, webhook, pod)
          ? { about, webhook, index, seconds }
          : [];
      }),
    ),
  );
  // Mutating webhooks are called one after the other, and validating ones all at once.
  const waits = (kind: string): readonly number[] =>
    called.filter(({ about }) => about.startsWith(kind)).map(({ seconds }) => seconds);
  const total = waits("mutating").reduce(
    (sum, one) => sum + one,
    Math.max(0, ...waits("validating")),
  );
  return called.map(({ about, webhook, index, seconds }) =>
    problemAnswer(
      about,
      `may delay each new pod by ${seconds}s with its webhook ${webhook.name}, whose failures are ignored; such webhooks may take ${total}s in all`,
      {
        field: `webhooks[${index}].timeoutSeconds`,
        help: ["repair or remove the webhooks that do not answer, or lower their timeoutSeconds"],
        ...(total < REQUEST_SECONDS && { isGuess: true }),
      },
    ),
  );
}

function explainWebhook(
  facts: Facts,
  { resource, object, index }: LocatedConfiguration & { readonly index: number },
  explainPods: PodsExplainer,
): Answer | undefined {
  const webhook = object.webhooks?.[index];
  const target = webhook?.clientConfig.service;
  if (!webhook || !target) {
    facts.noteUnchecked(`the server of the webhook ${webhook?.name}, which is outside the cluster`);
    return undefined;
  }
  const about = nameOf(resource.kind.toLowerCase(), object);
  const isIgnored = webhook.failurePolicy === "Ignore";
  const verb = `${isIgnored ? "skips" : "refuses the requests for"} its webhook ${webhook.name}: it calls`;
  const field = `webhooks[${index}].clientConfig.service`;
  const answer = explainServiceCall(facts, { about, verb, field, service: target, explainPods });
  if (!answer || isIgnored) return answer;
  const service = facts.get(SERVICES, target);
  const patch = JSON.stringify([
    { op: "replace", path: `/webhooks/${index}/failurePolicy`, value: "Ignore" },
  ]);
  const suspend = `to let requests pass unchecked for now: kubectl patch ${about} --type=json -p '${patch}'`;
  const own = { namespace: target.namespace, labels: service?.spec?.selector };
  if (!service || matchedPods(facts, service).length > 0 || !checksPods(facts, webhook, own))
    return { ...answer, help: [...(answer.help ?? []), suspend] };
  const text = `blocks its own pods: its webhook ${webhook.name} must approve each new pod, but service/${target.name} has no pod that could answer`;
  const help = [
    suspend,
    `then exclude namespace/${target.namespace} with webhooks[${index}].namespaceSelector`,
  ];
  return problemAnswer(about, text, { field: `webhooks[${index}].namespaceSelector`, help });
}

/** Whether a webhook is called for new pods with these labels. Ignores its `matchConditions`. */
function checksPods(
  facts: Facts,
  webhook: Webhook,
  { namespace: name = "", labels }: ObjectMeta,
): boolean {
  const has = (list: readonly string[] | undefined, ...wanted: readonly string[]): boolean =>
    list?.some((one) => one === "*" || wanted.includes(one)) ?? false;
  const namespace = facts.get(NAMESPACES, { name });
  return (
    (webhook.rules ?? []).some(
      ({ operations, apiGroups, resources }) =>
        has(operations, "CREATE") && has(apiGroups, "") && has(resources, "pods", "*/*"),
    ) &&
    matchesLabels(webhook.namespaceSelector ?? {}, namespace?.metadata.labels) &&
    matchesLabels(webhook.objectSelector ?? {}, labels)
  );
}

/** Undefined if the API is local, or if its service works. */
export function explainApiServiceCall(
  facts: Facts,
  api: Stored<APIService>,
  explainPods: PodsExplainer,
): Answer | undefined {
  const service = api.spec?.service;
  if (!service) return undefined;
  const about = nameOf("apiservice", api);
  return explainServiceCall(facts, {
    about,
    verb: "is served by",
    field: "spec.service",
    service,
    explainPods,
  });
}

function explainServiceCall(facts: Facts, call: ServiceCall): Answer | undefined {
  const { about, verb, field, explainPods } = call;
  const { namespace, name = "", port = 443 } = call.service;
  const service = facts.find(SERVICES, { namespace, name });
  if (service === undefined) return undefined;
  if (service === "absent")
    return explainAbsence(facts, call, { resource: SERVICES, namespace, name, field });
  const start = `${verb} service/${name} of ${namespace}, which`;
  const ports = (service.spec?.ports ?? []).filter((one) => one.port === port);
  if (ports.length === 0 && service.spec?.type !== "ExternalName") {
    const help = [`use one of its ports: ${portsText(service)}`];
    return problemAnswer(about, `${start} has no port ${port}`, { field: `${field}.port`, help });
  }
  const cause = explainNoEndpoints(facts, service, { explainPods, ports, isRequest: true });
  if (cause.isWell) return undefined;
  const causes = [{ ...cause, subject: subjectOf(SERVICES, service.metadata) }];
  return problemAnswer(about, `${start} does not answer`, { field, causes });
}
