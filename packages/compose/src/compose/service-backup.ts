/** Converts `x-backup` to a Secret, and to annotations of the pods that have claims. Pure. */
import {
  BACKUP,
  BACKUP_CREDENTIALS,
  BACKUP_DUMP,
  BACKUP_RESTORE,
  BackupSettingError,
  parseBackupSettings,
} from "@sagong/api/extensions";
import { Fields } from "../source/fields.js";
import { ImportError } from "../source/import-error.js";
import { isSourceList, isSourceMap } from "../source/source-tree.js";
import type { DataSet, Workload } from "../workload.js";
import type { ComposeContext } from "./compose-context.js";
import { reportMisspelledKeys } from "./service-production.js";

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
  own.reportUnreadFields();
  if (restore !== undefined && dump === undefined)
    throw new ImportError(
      `${own.at("dump")} is missing, expected the command whose output restore reads`,
    );
  const hasClaim = workload.mounts.some(({ storage }) => storage.kind === "claim");
  if (!secret || !hasClaim || workload.runs === "once") {
    const needs = secret ? "a service that keeps running, with a volume" : `a top-level ${KEY}`;
    if (dump !== undefined) service.remarks.addWarning(own.path, `is ignored: it needs ${needs}`);
    return workload;
  }
  if (restore === undefined && DATABASE.test(workload.container.image ?? "")) {
    const text = `the files of a running database may be inconsistent in a backup: set ${KEY}.dump and ${KEY}.restore`;
    service.remarks.addNote(service.path, text);
  }
  const annotations = {
    ...workload.annotations,
    [BACKUP]: secret.name,
    ...(dump === undefined ? {} : { [BACKUP_DUMP]: dump }),
    ...(restore === undefined ? {} : { [BACKUP_RESTORE]: restore }),
  };
  return { ...workload, annotations, backup: secret };
}

const DATABASE = /(?:^|\/)(?:postgres|postgis|pgvector|timescaledb|mysql|mariadb|mongo)[^/]*$/;

/** A name without a value takes it from the project's variables, as in a service's `environment`. */
function credentialsOf(
  environment: Fields,
  variables: ComposeContext["project"]["variables"],
): Readonly<Record<string, string>> {
  const entries = environment.keys.map((name) => {
    if (BACKUP_CREDENTIALS.some((known) => known === name))
      return [name, environment.text(name) ?? variables[name] ?? ""] as const;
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
