/** Reads `x-schedule`, which makes a service a scheduled job. Pure. */
import { cronTimes } from "@sagong/api/meta";
import { errorText } from "@sagong/base";
import { unexpectedValueError } from "../source/fields.ts";
import { ImportError } from "../source/import-error.ts";
import type { NamedService } from "./compose-context.ts";

const KEY = "x-schedule";

/** Throws `ImportError`. */
export function scheduleOf({ name, service, needs }: NamedService): string | undefined {
  const schedule = service.text(KEY);
  if (schedule === undefined) return undefined;
  const at = service.at(KEY);
  const problem = findProblem(schedule);
  if (problem !== undefined)
    throw unexpectedValueError(at, schedule, `a cron schedule such as "0 3 * * *": ${problem}`);
  if (needs.has(name))
    throw new ImportError(`${at} is set, expected no service that depends on ${name}`);
  for (const key of ["x-domain", "x-publish"])
    if (service.tree(key) !== undefined) throw new ImportError(`${at} is set, expected no ${key}`);
  service.remarks.addNote(at, `runs the service at "${schedule}" in UTC, and not in a release`);
  return schedule;
}

function findProblem(schedule: string): string | undefined {
  if (schedule.includes("TZ=")) return "the time zone is always UTC";
  try {
    return cronTimes(schedule).nextMs(0) === undefined ? "this day does not exist" : undefined;
  } catch (error) {
    return errorText(error);
  }
}
