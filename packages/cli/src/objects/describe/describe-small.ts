/**
 * `describe` output for kinds with few details, and for all kinds that have no specific describer.
 * Pure.
 */
import type { KubeObject } from "@sagong/api";
import type { ConfigMap, Namespace, Secret, ServiceAccount } from "@sagong/api/gen/core-v1";
import { valueText } from "@sagong/api/json-path";
import { isRecord } from "@sagong/base";
import { type DescribeText, textOrNone, sortedEntries } from "./describe-text.ts";
import type { Describer } from "./describer.ts";

export const describeNamespace: Describer<Namespace> = (text, namespace, context) => {
  text.field(0, "Name", namespace.metadata.name);
  text.labels(0, "Labels", namespace.metadata.labels);
  text.annotations(0, namespace.metadata.annotations);
  text.field(0, "Status", namespace.status?.phase ?? "");
  const conditions = namespace.status?.conditions ?? [];
  if (conditions.length > 0) {
    text.block("Conditions:\n  Type\tStatus\tLastTransitionTime\tReason\tMessage");
    text.line(1, "----\t------\t------------------\t------\t-------");
    for (const { type, status, lastTransitionTime, reason, message } of conditions) {
      text.line(1, [type, status, lastTransitionTime, reason, message].join("\t"));
    }
  }
  // kubectl prints this section only if there are events.
  if (context.events && context.events.length > 0) text.events(context.events, context.nowMs);
};

export const describeConfigMap: Describer<ConfigMap> = (text, configMap, context) => {
  text.objectHeader(configMap);
  text.block("\nData\n====");
  for (const [key, value] of sortedEntries(configMap.data)) {
    text.block(`${key}:\n----\n${value}\n`);
  }
  text.block("\nBinaryData\n====");
  for (const [key, value] of sortedEntries(configMap.binaryData)) {
    text.line(0, `${key}: ${sizeOf(value)} bytes`);
  }
  text.line(0, "");
  text.events(context.events, context.nowMs);
};

/** Shows only the length of the values, because they are secret. */
export const describeSecret: Describer<Secret> = (text, secret) => {
  text.objectHeader(secret);
  text.line(0, "");
  text.field(0, "Type", secret.type);
  text.block("\nData\n====");
  for (const [key, value] of sortedEntries(secret.data)) {
    text.field(0, key, `${sizeOf(value)} bytes`);
  }
};

function sizeOf(base64: string): number {
  return Buffer.from(base64, "base64").length;
}

export const describeServiceAccount: Describer<ServiceAccount> = (text, account, context) => {
  text.objectHeader(account);
  const secrets = (account.imagePullSecrets ?? []).map(({ name = "" }) => name);
  text.field(0, "Image pull secrets", textOrNone(secrets[0]));
  for (const name of secrets.slice(1)) text.line(0, `\t${name}`);
  text.events(context.events, context.nowMs);
};

/** All fields by name, like kubectl for custom resources. */
export const describeAnything: Describer<KubeObject> = (text, object, context) => {
  text.objectHeader(object);
  const { metadata, ...rest } = object;
  const {
    name: _name,
    namespace: _namespace,
    labels: _labels,
    annotations: _annotations,
    managedFields: _managedFields,
    ...meta
  } = metadata;
  describeFields(text, { ...rest, metadata: meta }, 0);
  text.events(context.events, context.nowMs);
};

function describeFields(
  text: DescribeText,
  fields: Readonly<Record<string, unknown>>,
  level: number,
): void {
  for (const [key, value] of sortedEntries(fields)) {
    if (value === undefined) continue;
    const label = labelFor(key);
    if (isRecord(value)) {
      text.line(level, `${label}:`);
      describeFields(text, value, level + 1);
    } else if (Array.isArray(value)) {
      text.line(level, `${label}:`);
      for (const item of value) {
        if (isRecord(item)) describeFields(text, item, level + 1);
        else text.line(level + 1, valueText(item));
      }
    } else text.field(level, label, value === null ? "<nil>" : valueText(value));
  }
}

const ACRONYMS = ["API", "URL", "UID", "OSB", "GUID"];

/** Converts `holderIdentity` to `Holder Identity`. Names with other characters are kept. */
function labelFor(field: string): string {
  if (!/^[A-Za-z-]+$/.test(field)) return field;
  const words = field.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+|-/g) ?? [field];
  return words
    .map((word) => {
      const upper = word.toUpperCase();
      return ACRONYMS.includes(upper) ? upper : word.charAt(0).toUpperCase() + word.slice(1);
    })
    .join(" ");
}
