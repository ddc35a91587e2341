/** Converts `x-backup` to a Secret, and to annotations of the pods that have claims. Pure. */
import {
  BACKUP,
  BACKUP_CREDENTIALS,
  BACKUP_DUMP,
  BACKUP_PAUSE,
  BACKUP_RESTORE,
  BackupSettingError,
  parseBackupPause,
  parseBackupSettings,
} from "@sagong/addons/annotations";
import { errorText } from "@sagong/base";
import { Fields } from "../source/fields.ts";
import { ImportError } from "../source/import-error.ts";
import { isSourceList, isSourceMap } from "../source/source-tree.ts";
import type { DataSet, Workload } from "../workload.ts";
import { variableOf } from "./interpolate.ts";
import type { ComposeContext } from "./compose-context.ts";
import { reportMisspelledKeys } from "./service-production.ts";

const KEY = "x-backup";

/** Returns the Secret for the top-level key, if there is one. Throws `ImportError`. */
export function backupSecretOf({ project, remarks, secrets }: ComposeContext): DataSet | undefined {
  reportMisspelledKeys(new Fields(project.extensions, "", remarks), [
    KEY,
    "x-notify",
    "x-isolated",
  ]);
  if (project.backup === undefined) return undefined;
  const fields = new Fields(project.backup, KEY, remarks);
  const keep = isSourceMap(fields.tree("keep"))
    ? Object.entries(fields.pairs("keep")).map(([period, count]) => `${period}=${count ?? ""}`)
    : fields.texts("keep");
  const schedule = fields.text("schedule");
  const entries = {
    ...credentialsOf(fields.fields("environment"), project.variables),
    repository: fields.text("repository") ?? "",
    ...(schedule === undefined ? {} : { schedule }),
    ...(keep.length === 0 ? {} : { keep: keep.join(",") }),
  };
  fields.reportUnreadFields();
  checkEntries(entries, fields);
  return { name: secrets.take("sagong-backup", KEY), isSecret: true, entries };
}

/** `x-backup: false` leaves a service out. Throws `ImportError`. */
export function withBackup(
  workload: Workload,
  service: Fields,
  secret: DataSet | undefined,
): Workload {
  if (typeof service.tree(KEY) === "string" && service.flag(KEY) === false) return workload;
  const own = service.fields(KEY);
  const [dump, restore] = [hookText(own, "dump"), hookText(own, "restore")];
  const pause = pauseText(own);
  own.reportUnreadFields();
  if (restore !== undefined && dump === undefined)
    throw new ImportError(
      `${own.at("dump")} is missing, expected the command whose output restore reads`,
    );
  const hasClaim = workload.mounts.some(({ storage }) => storage.kind === "claim");
  const isJob = workload.runs === "once";
  const isSaved = secret && hasClaim && (!isJob || workload.schedule !== undefined);
  if (dump !== undefined && (!isSaved || isJob)) {
    const needs = secret ? "a service that keeps running, with a volume" : `a top-level ${KEY}`;
    service.remarks.addWarning(own.path, `is ignored: it needs ${needs}`);
  }
  if (!isSaved) return workload;
  const annotations = {
    ...workload.annotations,
    [BACKUP]: secret.name,
    ...(pause === undefined ? {} : { [BACKUP_PAUSE]: pause }),
    ...(dump === undefined || isJob ? {} : { [BACKUP_DUMP]: dump }),
    ...(restore === undefined || isJob ? {} : { [BACKUP_RESTORE]: restore }),
  };
  return { ...workload, annotations, backup: secret };
}

function pauseText(own: Fields): string | undefined {
  const text = own.text("pause");
  try {
    if (text !== undefined) parseBackupPause(text);
  } catch (error) {
    throw new ImportError(`${own.at("pause")}: ${errorText(error)}`);
  }
  return text;
}

/** A name without a value takes it from the project's variables, as in a service's `environment`. */
function credentialsOf(
  environment: Fields,
  variables: ComposeContext["project"]["variables"],
): Readonly<Record<string, string>> {
  const entries = environment.keys.map((name) => {
    if (BACKUP_CREDENTIALS.some((known) => known === name))
      return [name, environment.text(name) ?? variableOf(variables, name) ?? ""] as const;
    const expected = BACKUP_CREDENTIALS.join(", ");
    throw new ImportError(`${environment.at(name)} is not allowed, expected one of ${expected}`);
  });
  return Object.fromEntries(entries);
}

function checkEntries(entries: Readonly<Record<string, string>>, fields: Fields): void {
  try {
    const { kind } = parseBackupSettings(entries).repository;
    if (kind !== "folder") return;
    fields.remarks.addNote(
      fields.at("repository"),
      "is lost with its server, unless it is on another machine's disk. The folder must exist on each server",
    );
  } catch (error) {
    if (!(error instanceof BackupSettingError)) throw error;
    const isCredential = BACKUP_CREDENTIALS.some((known) => known === error.key);
    const owner = isCredential ? fields.fields("environment") : fields;
    const advice =
      error.key === "RESTIC_PASSWORD"
        ? "; choose a password, and keep a copy outside the servers: no backup can be read without it"
        : "";
    throw new ImportError(`${owner.at(error.key)} ${error.problem}${advice}`);
  }
}

/** A text is a line for `sh`, and a list has the words of a command. */
function hookText(fields: Fields, key: string): string | undefined {
  const tree = fields.tree(key);
  if (tree === undefined || !isSourceList(tree)) return fields.text(key) || undefined;
  return tree.length === 0 ? undefined : JSON.stringify(fields.texts(key));
}
