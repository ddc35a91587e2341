/** Puts the changes of a release into the terms of the Compose file. Pure. */
import { BACKUP, isNotifySecret } from "@sagong/addons/annotations";
import type { KubeObject } from "@sagong/api";
import type { Service } from "@sagong/api/gen/core-v1";
import type { FieldChange } from "@sagong/api/patch";
import { isRecord } from "@sagong/base";
import { objectId, podTemplateOf } from "../../project/object-kinds.ts";
import type { Change } from "./describe-changes.ts";
import { domainsOf } from "./plan-warnings.ts";
import { isCompose, type ReleaseContent } from "./release.ts";
import { usedConfigIds } from "./release-content.ts";
import { titleOf } from "./render-release.ts";

/** Attributes that become several fields, or values of another form. The plan only names them. */
const NAMED_ATTRIBUTES: readonly (readonly [RegExp, string])[] = [
  [/^volume|copy-from-image$/, "volumes"],
  [/^(?:spec\.)?ports|wait-for-port$/, "ports"],
  [/^\w+Probe|health-check$/, "healthcheck"],
  [/^env(?:From|$)/, "environment"],
  [/^spec\.(?:rules|tls)/, "routes"],
  [/wait-for$/, "depends_on"],
  [/restart-policy$/, "restart"],
  [/sagong\.dev\/backup/, "x-backup"],
];
const RENAMED_FIELDS: Readonly<Record<string, string>> = {
  args: "command",
  command: "entrypoint",
  "spec.replicas": "replicas",
  "spec.schedule": "x-schedule",
  "spec.jobTemplate.spec.activeDeadlineSeconds": "x-deadline",
};

/** Fields of a pod and of a container come without their path. Unknown fields stay as they are. */
export function composeFieldChange(change: FieldChange): FieldChange {
  const { field, before, after } = change;
  const [, name] = /^env\[(.+)\]/.exec(field) ?? /^(?:data|binaryData)\.(.+)/.exec(field) ?? [];
  if (name !== undefined) {
    const [was, is] = [before, after].map((one) => (isRecord(one) ? (one["value"] ?? one) : one));
    const isReference = isRecord(was) || isRecord(is);
    return {
      ...change,
      field: name,
      before: was,
      after: is,
      ...(isReference && { isHidden: true }),
    };
  }
  const [, attribute] = NAMED_ATTRIBUTES.find(([pattern]) => pattern.test(field)) ?? [];
  if (attribute !== undefined) return { field: attribute, before: "", after: "", isHidden: true };
  return { ...change, field: RENAMED_FIELDS[field] ?? field };
}

/** Lists the changes of generated objects, such as Secrets and Ingresses, under their services. */
export function groupByService(
  changes: readonly Change[],
  before: ReleaseContent,
  after: ReleaseContent,
): readonly Change[] {
  if (!isCompose(after)) return changes;
  const moved = changes.flatMap((change): readonly Change[] => {
    const { id, sign, details } = change;
    const content = sign === "-" ? before : after;
    const object = content.objects.find((one) => objectId(one) === id);
    const owners = object ? ownersOf(object, content) : [];
    if (owners.length === 0) return [change];
    const isFirst = before.objects.length === 0;
    return owners.map((title) => ({ sign: isFirst ? "+" : "~", title, details }));
  });
  const merged = [...Map.groupBy(moved, ({ title }) => title)].map(([title, group]): Change => {
    // A service is removed and added if its workload changes its kind.
    const [sign = "~", other] = new Set(group.flatMap((one) => (one.sign === "~" ? [] : one.sign)));
    const details = [...new Set(group.flatMap((one) => one.details))];
    return { sign: other ? "~" : sign, title, details };
  });
  return [...merged, ...domainChanges("+", after, before), ...domainChanges("-", before, after)];
}

/** The services, or the top-level key, from which the object was generated. */
function ownersOf(object: KubeObject, content: ReleaseContent): readonly string[] {
  const {
    kind,
    metadata: { name = "" },
  } = object;
  const workloads = content.objects.filter(podTemplateOf);
  const backups = workloads.map((one) => podTemplateOf(one)?.metadata?.annotations?.[BACKUP]);
  if (kind === "Secret" && backups.includes(name)) return ["x-backup"];
  if (isNotifySecret(object)) return ["x-notify"];
  if (kind === "NetworkPolicy") return ["networks"];
  // Other kinds have no such selector.
  const app = kind === "Ingress" ? name.split(".")[0] : (object as Service).spec?.selector?.["app"];
  return workloads
    .filter((one) => one.metadata.name === app || usedConfigIds(one).includes(objectId(object)))
    .map((one) => titleOf(one, content));
}

/** The domains that `content` has and `other` lacks. */
function domainChanges(
  sign: Change["sign"],
  content: ReleaseContent,
  other: ReleaseContent,
): readonly Change[] {
  const known = other.objects.flatMap(domainsOf);
  return [...new Set(content.objects.flatMap(domainsOf))]
    .filter((domain) => !known.includes(domain))
    .map((domain) => ({ sign, title: `domain ${domain}`, details: [] }));
}
