/** Blames a database for errors that its clients log, so that all clients give one incident. Pure. */
import { SERVICES } from "@sagong/api";
import { type Answer, nameOf, problemAnswer } from "../../answer.ts";
import { subjectOf } from "../../subjects.ts";
import type { PodTarget } from "./pod-targets.ts";

/** The errors of MySQL, PostgreSQL and Redis at their connection limit, with their usual ports. */
const FULL = [
  { port: 3306, error: /Too many connections|max_user_connections/ },
  { port: 5432, error: /too many clients already|remaining connection slots are reserved/ },
  { port: 6379, error: /max number of clients reached/ },
];

/** The errors name no host, so the pod must use exactly one such database. */
export function explainDatabaseRefusal(
  targets: readonly PodTarget[],
  lines: readonly string[],
): readonly Answer[] {
  return FULL.flatMap(({ port, error }) => {
    const line = lines.findLast((one) => error.test(one));
    const [database, other] = new Set(
      targets.flatMap(({ service }) =>
        service?.spec?.ports?.some((one) => one.port === port) ? service : [],
      ),
    );
    if (line === undefined || !database || other) return [];
    return problemAnswer(
      nameOf("service", database),
      "refuses clients: its database has reached its connection limit",
      {
        evidence: [line],
        help: [
          "set a higher connection limit in the database, or use smaller connection pools in its clients",
        ],
        subject: subjectOf(SERVICES, database.metadata),
      },
    );
  });
}
