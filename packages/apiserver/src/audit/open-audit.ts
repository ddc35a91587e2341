/** Opens the audit log according to the server's settings. */
import { type Clock, errorText, type Logger, type MetricsRegistry } from "@sagong/base";
import { readTextFile } from "@sagong/base/text-file";
import { AuditFile, type AuditFileSettings } from "./audit-file.ts";
import { AuditPolicy, AuditSettingsError } from "./audit-policy.ts";
import { AuditTrail } from "./audit-trail.ts";
import { AuditWebhook, type AuditWebhookSettings } from "./audit-webhook.ts";

export interface AuditSettings {
  /** The policy from `--audit-policy-file`. */
  readonly policy: AuditPolicy | undefined;
  readonly file?: AuditFileSettings | undefined;
  readonly webhook?: AuditWebhookSettings | undefined;
}

/** Throws `AuditSettingsError`, with the file's name. */
export function readAuditPolicy(path: string): AuditPolicy {
  try {
    return AuditPolicy.parse(readTextFile(path));
  } catch (error) {
    throw new AuditSettingsError(`${path}: ${errorText(error)}`);
  }
}

/**
 * Returns undefined if there is no policy or no destination. Nothing is recorded in that case, as
 * in kube-apiserver, and the server logs this. Throws the system's error if the file cannot be
 * opened.
 */
export function openAudit(
  { policy, file, webhook }: AuditSettings,
  dependencies: {
    readonly clock: Clock;
    readonly logger: Logger;
    readonly metrics: MetricsRegistry;
  },
): AuditTrail | undefined {
  const { clock, logger, metrics } = dependencies;
  if (!policy || (!file && !webhook)) {
    const lacking = policy
      ? "--audit-log-path or --audit-webhook-config-file says where to"
      : "--audit-policy-file says of which requests";
    logger.warn(`no audit events are written: ${lacking}`);
    return undefined;
  }
  const sinks = [
    ...(file ? [new AuditFile(file, dependencies)] : []),
    ...(webhook ? [new AuditWebhook(webhook, dependencies)] : []),
  ];
  return new AuditTrail({ policy, sinks, clock, metrics });
}
