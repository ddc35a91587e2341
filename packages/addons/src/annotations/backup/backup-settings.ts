/**
 * The content of a backup Secret. Any user of a namespace can write it, and restic runs as root on
 * the node. So only known keys and known forms of repositories pass. Pure.
 */
import { decodeBase64 } from "@sagong/api/codec";
import type { Secret } from "@sagong/api/gen/core-v1";
import { type CronTimes, cronTimes } from "@sagong/api/meta";
import { decodeUtf8, errorText } from "@sagong/base";

export type BackupRepository = { readonly text: string } & (
  | { readonly kind: "folder" | "s3" }
  | {
      readonly kind: "sftp";
      readonly user: string;
      readonly host: string;
      readonly port: number;
      /** Absolute, or relative to the user's home folder. */
      readonly path: string;
    }
);

export interface BackupSettings {
  readonly repository: BackupRepository;
  readonly times: CronTimes;
  /** Flags of `restic forget`. */
  readonly keepFlags: readonly string[];
  readonly credentials: Readonly<Partial<Record<BackupCredential, string>>>;
}

export const BACKUP_CREDENTIALS = [
  "RESTIC_PASSWORD",
  "AWS_ACCESS_KEY_ID",
  "AWS_SECRET_ACCESS_KEY",
  "AWS_SESSION_TOKEN",
  "AWS_DEFAULT_REGION",
  "CA_CERTIFICATE",
  "SSH_PRIVATE_KEY",
  "SSH_KNOWN_HOSTS",
] as const;
export type BackupCredential = (typeof BACKUP_CREDENTIALS)[number];

const KEYS: readonly string[] = ["repository", "schedule", "keep", ...BACKUP_CREDENTIALS];
/** Without keys of its own, restic would use the credentials of the machine. */
const REQUIRED: Readonly<Record<BackupRepository["kind"], readonly BackupCredential[]>> = {
  folder: ["RESTIC_PASSWORD"],
  s3: ["RESTIC_PASSWORD", "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"],
  sftp: ["RESTIC_PASSWORD", "SSH_PRIVATE_KEY", "SSH_KNOWN_HOSTS"],
};
const DEFAULT_SCHEDULE = "0 3 * * *";
const DEFAULT_KEEP = "last=3,daily=7,weekly=4,monthly=6";

const PATH = String.raw`[\w.@+=/-]+`;
const HOST = String.raw`[A-Za-z0-9][\w.-]*|\[[0-9A-Fa-f:]+\]`;
const LOGIN = String.raw`(?<user>\w[\w.-]*)@(?<host>${HOST})`;
const FOLDER = new RegExp(`^/${PATH}$`);
const S3 = new RegExp(String.raw`^s3:(?:https?://)?(?:${HOST})(?::\d{1,5})?/\w${PATH}$`);
const SFTP = new RegExp(`^sftp:${LOGIN}:(?<path>${PATH})$`);
const SFTP_URL = new RegExp(String.raw`^sftp://${LOGIN}(?::(?<port>\d{1,5}))?/(?<path>${PATH})$`);
const KEEP_RULE = /^(last|hourly|daily|weekly|monthly|yearly)=([1-9]\d{0,3})$/;

export class BackupSettingError extends Error {
  override readonly name: string = "BackupSettingError";
  readonly key: string;
  /** The rest of a sentence that begins with the key. */
  readonly problem: string;

  constructor(key: string, problem: string) {
    super(`${key} ${problem}`);
    this.key = key;
    this.problem = problem;
  }
}

export function backupEntriesOf({ data = {} }: Secret): Readonly<Record<string, string>> {
  const entries = Object.entries(data);
  return Object.fromEntries(entries.map(([key, text]) => [key, decodeUtf8(decodeBase64(text))]));
}

/** Throws `BackupSettingError`. Its message never contains a credential. */
export function parseBackupSettings(entries: Readonly<Record<string, string>>): BackupSettings {
  for (const [key, value] of Object.entries(entries)) {
    if (!KEYS.includes(key))
      throw new BackupSettingError(key, `is not allowed, expected one of ${KEYS.join(", ")}`);
    if (value.includes("\0")) throw new BackupSettingError(key, "has a zero byte, expected text");
  }
  const { repository: text = "", schedule, keep, ...credentials } = entries;
  const repository = parseRepository(text.replace(/(?<=.)\/$/, ""));
  const missing = REQUIRED[repository.kind].find((key) => !credentials[key]);
  if (missing) {
    const expected = REQUIRED[repository.kind].join(", ");
    throw new BackupSettingError(missing, `is missing or empty, expected ${expected}`);
  }
  return {
    repository,
    times: parseSchedule(schedule ?? DEFAULT_SCHEDULE),
    keepFlags: parseKeep(keep ?? DEFAULT_KEEP),
    credentials,
  };
}

function parseRepository(text: string): BackupRepository {
  if (!/\/\.\.(?:\/|$)/.test(text)) {
    if (FOLDER.test(text)) return { kind: "folder", text };
    if (S3.test(text)) return { kind: "s3", text };
    const {
      user,
      host,
      port = "22",
      path,
    } = (SFTP.exec(text) ?? SFTP_URL.exec(text))?.groups ?? {};
    if (user && host && path)
      return { kind: "sftp", text, user, host: host.replaceAll(/[[\]]/g, ""), port: +port, path };
  }
  const shown = JSON.stringify(text.replace(/\/\/.*@/s, "//…@"));
  throw new BackupSettingError(
    "repository",
    `is ${shown}, expected /FOLDER, s3:https://HOST/BUCKET, sftp:USER@HOST:PATH or sftp://USER@HOST:PORT/PATH`,
  );
}

function parseSchedule(text: string): CronTimes {
  let problem = "it never happens";
  try {
    const times = cronTimes(text);
    if (times.nextMs(0) !== undefined) return times;
  } catch (error) {
    problem = errorText(error);
  }
  throw new BackupSettingError(
    "schedule",
    `is ${JSON.stringify(text)}, expected a cron schedule such as "${DEFAULT_SCHEDULE}" or "@hourly": ${problem}`,
  );
}

function parseKeep(text: string): readonly string[] {
  return (/^\d+$/.test(text) ? `last=${text}` : text).split(",").map((rule) => {
    const [, period, count] = KEEP_RULE.exec(rule.trim()) ?? [];
    if (period) return `--keep-${period}=${count}`;
    throw new BackupSettingError(
      "keep",
      `is ${JSON.stringify(text)}, expected a number above 0, or such numbers for last, hourly, daily, weekly, monthly and yearly`,
    );
  });
}
