/**
 * Reads the file of `--authorization-config`, an AuthorizationConfiguration, with the error texts
 * of kube-apiserver.
 */
import { parseKubernetesYaml } from "@sagong/api/codec";
import { FieldErrors } from "@sagong/api/validation";
import { errorText, parseDurationMs } from "@sagong/base";
import { readTextFile } from "@sagong/base/text-file";
import { loadKubeconfig } from "@sagong/client/rest";
import { checkShape, type Shape } from "../settings/check-shape.ts";
import {
  AUTHORIZATION_MODES,
  AuthorizationSettingsError,
  type AuthorizerSettings,
  type WebhookAuthorizerSettings,
} from "./authorizer-settings.ts";

const VERSIONS = ["v1", "v1beta1", "v1alpha1"].map((one) => `apiserver.config.k8s.io/${one}`);
const SHAPE: Shape = {
  apiVersion: "text",
  kind: "text",
  authorizers: [
    {
      type: "text",
      name: "text",
      webhook: {
        authorizedTTL: "text",
        cacheAuthorizedRequests: "truth",
        unauthorizedTTL: "text",
        cacheUnauthorizedRequests: "truth",
        timeout: "text",
        subjectAccessReviewVersion: "text",
        matchConditionSubjectAccessReviewVersion: "text",
        failurePolicy: "text",
        connectionInfo: { type: "text", kubeConfigFile: "text" },
        matchConditions: [{ expression: "text" }],
      },
    },
  ],
};

/** An entry of the file after its shape was checked. */
interface AuthorizerEntry {
  readonly type?: string;
  readonly name?: string;
  readonly webhook?: WebhookEntry;
}

interface WebhookEntry {
  readonly authorizedTTL?: string;
  readonly cacheAuthorizedRequests?: boolean;
  readonly unauthorizedTTL?: string;
  readonly cacheUnauthorizedRequests?: boolean;
  readonly timeout?: string;
  readonly subjectAccessReviewVersion?: string;
  readonly matchConditionSubjectAccessReviewVersion?: string;
  readonly failurePolicy?: string;
  readonly connectionInfo?: { readonly type?: string; readonly kubeConfigFile?: string };
  readonly matchConditions?: readonly { readonly expression?: string }[];
}

const MAX_TIMEOUT_MS = 30_000;

/** Throws `AuthorizationSettingsError` with the file's name and all errors. */
export function readAuthorizationFile(path: string): readonly AuthorizerSettings[] {
  try {
    const value: unknown = parseKubernetesYaml(readTextFile(path));
    const { kind, apiVersion, authorizers } = Object(value) as Readonly<Record<string, unknown>>;
    if (kind !== "AuthorizationConfiguration" || !VERSIONS.includes(String(apiVersion)))
      throw new Error(`expected kind AuthorizationConfiguration of ${VERSIONS.join(", ")}`);
    checkShape(value, SHAPE);
    const errors = new FieldErrors();
    const settings = readAuthorizers((authorizers ?? []) as readonly AuthorizerEntry[], errors); // See above.
    const all = errors.causes.map(({ field, message }) => `${field}: ${message}`);
    if (all.length > 0) throw new Error(all.length === 1 ? all[0] : `[${all.join(", ")}]`);
    return settings;
  } catch (error) {
    throw new AuthorizationSettingsError(`${path}: ${errorText(error)}`);
  }
}

function readAuthorizers(
  entries: readonly AuthorizerEntry[],
  errors: FieldErrors,
): readonly AuthorizerSettings[] {
  if (entries.length === 0)
    errors.required("authorizers", "at least one authorization mode must be defined");
  return entries.flatMap(({ type = "", name = "", webhook }, i): readonly AuthorizerSettings[] => {
    const at = `authorizers[${i}]`;
    const mode = AUTHORIZATION_MODES.find((one) => one === type);
    if (type === "") errors.required(`${at}.type`);
    else if (!mode) errors.notSupported(`${at}.type`, type, AUTHORIZATION_MODES);
    const earlier = entries.slice(0, i);
    if (mode !== "Webhook" && earlier.some((one) => one.type === type))
      errors.duplicate(`${at}.type`, type);
    if (name === "") errors.required(`${at}.name`);
    else if (earlier.some((one) => one.name === name)) errors.duplicate(`${at}.name`, name);
    if (mode !== "Webhook") {
      if (webhook)
        errors.invalid(`${at}.webhook`, "non-null", "may only be specified when type=Webhook");
      return mode ? [{ type: mode }] : [];
    }
    if (!webhook) errors.required(`${at}.webhook`, "required when type=Webhook");
    const settings = webhook && readWebhook(webhook, `${at}.webhook`, errors);
    return settings ? [{ type: mode, webhook: settings }] : [];
  });
}

/** Undefined if the entry does not name a usable server. */
function readWebhook(
  entry: WebhookEntry,
  at: string,
  errors: FieldErrors,
): WebhookAuthorizerSettings | undefined {
  const time = (field: "authorizedTTL" | "timeout" | "unauthorizedTTL", defaultMs = 0): number => {
    const text = entry[field];
    const ms = text === undefined ? defaultMs : parseDurationMs(text);
    if (text === undefined && defaultMs === 0) errors.required(`${at}.${field}`);
    else if (ms === undefined || ms <= 0)
      errors.invalid(`${at}.${field}`, text, "must be greater than zero");
    return ms ?? 0;
  };
  const choice = <T extends string>(
    field: keyof WebhookEntry,
    choices: readonly [T, ...T[]],
  ): T => {
    const found = choices.find((one) => one === entry[field]);
    if (entry[field] === undefined) errors.required(`${at}.${field}`);
    else if (!found) errors.notSupported(`${at}.${field}`, entry[field], choices);
    return found ?? choices[0];
  };
  const timeoutMs = time("timeout");
  if (timeoutMs > MAX_TIMEOUT_MS)
    errors.invalid(`${at}.timeout`, entry.timeout, "must be less than or equal to 30s");
  const allowedMs = time("authorizedTTL", 300_000);
  const refusedMs = time("unauthorizedTTL", 30_000);
  const version = choice("subjectAccessReviewVersion", ["v1", "v1beta1"]);
  const matchConditions = (entry.matchConditions ?? []).map(({ expression = "" }, i) => {
    if (expression.trim() === "") errors.required(`${at}.matchConditions[${i}].expression`);
    return expression;
  });
  if (matchConditions.length > 0) choice("matchConditionSubjectAccessReviewVersion", ["v1"]);
  const failurePolicy = choice("failurePolicy", ["NoOpinion", "Deny"]);
  const { type, kubeConfigFile: path = "" } = entry.connectionInfo ?? {};
  const place = `${at}.connectionInfo`;
  if (type === undefined) errors.required(`${place}.type`);
  else if (type !== "KubeConfigFile")
    errors.notSupported(`${place}.type`, type, ["KubeConfigFile"]);
  else if (path === "") errors.required(`${place}.kubeConfigFile`);
  else {
    const server = loadKubeconfig({ path });
    return {
      server,
      version,
      timeoutMs,
      allowedMs: entry.cacheAuthorizedRequests === false ? 0 : allowedMs,
      refusedMs: entry.cacheUnauthorizedRequests === false ? 0 : refusedMs,
      failurePolicy,
      matchConditions,
    };
  }
  return undefined;
}
