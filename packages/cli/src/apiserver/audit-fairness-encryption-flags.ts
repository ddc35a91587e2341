/**
 * Flags of `sagong apiserver` for audit logs, fair queuing and encryption at rest. Names, defaults
 * and errors match kube-apiserver.
 */
import { type AuditSettings, readAuditPolicy } from "@sagong/apiserver";
import type { EncryptionSettings } from "@sagong/apiserver/storage";
import { loadKubeconfig } from "@sagong/client/rest";
import type { Command as Program } from "commander";
import {
  parseDurationFlag,
  readFlagValue,
  parseBooleanFlag,
  parseWholeNumber,
} from "../command-line.ts";

export interface ServerPolicyFlags {
  readonly auditPolicyFile?: AuditSettings["policy"];
  readonly auditLogPath?: string;
  readonly auditLogMaxsize: number;
  readonly auditLogMaxage: number;
  readonly auditLogMaxbackup: number;
  readonly auditLogCompress: boolean;
  readonly auditWebhookConfigFile?: NonNullable<AuditSettings["webhook"]>["server"];
  readonly auditWebhookBatchBufferSize: number;
  readonly auditWebhookBatchMaxSize: number;
  readonly auditWebhookBatchMaxWait: number;
  readonly auditWebhookInitialBackoff: number;
  readonly enablePriorityAndFairness: boolean;
  readonly encryptionProviderConfig?: string;
  readonly encryptionProviderConfigAutomaticReload: boolean;
  readonly maxMutatingRequestsInflight: number;
  readonly maxRequestsInflight: number;
}

export interface ServerPolicySettings {
  readonly audit: AuditSettings | undefined;
  readonly encryption: EncryptionSettings | undefined;
  readonly isFair: boolean;
  readonly limits: { readonly maxReads: number; readonly maxWrites: number };
}

const DAY_MS = 86_400_000;
const MEBIBYTE = 1024 * 1024;
/**
 * Default size of an audit log file. Also used if the flag is 0, because kube-apiserver's logger
 * does not support files of unlimited size.
 */
const LOG_MEBIBYTES = 100;

export function addServerPolicyFlags(program: Program): Program {
  return program
    .option(
      "--audit-policy-file <file>",
      "audit Policy (audit.k8s.io/v1): which requests are recorded, and in what detail",
      (path) => readFlagValue(() => readAuditPolicy(path)),
    )
    .option("--audit-log-path <file>", "file for audit events, one per line; -: standard output")
    .option(
      "--audit-log-maxsize <mebibytes>",
      "maximum size of the audit log before it is rotated",
      parseWholeNumber,
      LOG_MEBIBYTES,
    )
    .option(
      "--audit-log-maxage <days>",
      "number of days to keep old audit logs; 0: no limit",
      parseWholeNumber,
      0,
    )
    .option(
      "--audit-log-maxbackup <files>",
      "number of old audit logs to keep; 0: no limit",
      parseWholeNumber,
      0,
    )
    .option("--audit-log-compress", "compress old audit logs", false)
    .option(
      "--audit-webhook-config-file <file>",
      "kubeconfig file for the webhook that receives audit events",
      (path) => readFlagValue(() => loadKubeconfig({ path })),
    )
    .option(
      "--audit-webhook-batch-buffer-size <events>",
      "number of events buffered for the webhook; further events are dropped and counted",
      parseWholeNumber,
      10_000,
    )
    .option(
      "--audit-webhook-batch-max-size <events>",
      "maximum number of events in a batch",
      parseWholeNumber,
      400,
    )
    .option(
      "--audit-webhook-batch-max-wait <duration>",
      "maximum time to wait before an incomplete batch is sent",
      parseDurationFlag,
      30_000,
    )
    .option(
      "--audit-webhook-initial-backoff <duration>",
      "time to wait before the first retry",
      parseDurationFlag,
      10_000,
    )
    .option(
      "--enable-priority-and-fairness [boolean]",
      "order requests by flow schemas and priority levels",
      parseBooleanFlag,
      true,
    )
    .option(
      "--max-requests-inflight <number>",
      "maximum number of concurrent reads; 0: no limit; the sum with writes is shared by all priority levels",
      parseWholeNumber,
      400,
    )
    .option(
      "--max-mutating-requests-inflight <number>",
      "maximum number of concurrent writes; 0: no limit",
      parseWholeNumber,
      200,
    )
    .option(
      "--encryption-provider-config <file>",
      "EncryptionConfiguration with the resources to encrypt in the store, and the keys",
    )
    .option(
      "--encryption-provider-config-automatic-reload",
      "reload the encryption configuration when its file changes",
      false,
    );
}

export function serverPolicySettings(flags: ServerPolicyFlags): ServerPolicySettings {
  const { encryptionProviderConfig: file } = flags;
  const isReloaded = flags.encryptionProviderConfigAutomaticReload;
  return {
    audit: auditOf(flags),
    encryption: file === undefined ? undefined : { file, isReloaded },
    isFair: flags.enablePriorityAndFairness,
    limits: {
      maxReads: flags.maxRequestsInflight || Infinity,
      maxWrites: flags.maxMutatingRequestsInflight || Infinity,
    },
  };
}

function auditOf(flags: ServerPolicyFlags): AuditSettings | undefined {
  const { auditPolicyFile: policy, auditLogPath: path, auditWebhookConfigFile: server } = flags;
  if (!policy && !path && !server) return undefined;
  const rotation = {
    bytesMax: (flags.auditLogMaxsize || LOG_MEBIBYTES) * MEBIBYTE,
    keptMax: flags.auditLogMaxbackup,
    ageMsMax: flags.auditLogMaxage * DAY_MS,
    isLocalTime: false,
    compresses: flags.auditLogCompress,
  };
  return {
    policy,
    file: path ? (path === "-" ? { path: "/dev/stdout" } : { path, rotation }) : undefined,
    webhook: server && {
      server,
      bufferSize: flags.auditWebhookBatchBufferSize,
      maxBatchSize: flags.auditWebhookBatchMaxSize,
      maxBatchWaitMs: flags.auditWebhookBatchMaxWait,
      initialBackoffMs: flags.auditWebhookInitialBackoff,
    },
  };
}
