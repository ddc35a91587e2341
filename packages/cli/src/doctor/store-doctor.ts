/** `sagong doctor` for a store: shows its members, and what is wrong with them. */
import { escapeLine, quoteIfNeeded } from "@sagong/base";
import { EXIT_FAILURE, EXIT_OK, formatTable, type Io } from "@sagong/base/terminal";
import {
  diagnoseStore,
  findingsJson,
  findingsText,
  hasPassed,
  memberRows,
  summaryText,
} from "@sagong/insight/doctor";
import type { ConnectionOptions } from "../kv/global-flags.ts";
import { Session } from "../kv/session.ts";
import type { ReportFlags } from "../report-format.ts";
import { askStore } from "./ask-store.ts";

/** `typed` are the flags that the user has typed. Throws `KvError` if a flag is invalid. */
export async function examineStore(
  flags: ConnectionOptions & ReportFlags,
  typed: Partial<ConnectionOptions>,
  io: Io,
): Promise<number> {
  const session = new Session({ ...flags, writeOut: "simple" }, io);
  const facts = await askStore(session, kvCommandOf(typed)).finally(() => session.close());
  if (io.signal.aborted) return EXIT_FAILURE;
  const findings = diagnoseStore(facts);
  if (flags.output === "json") io.out(findingsJson(findings, { members: facts.members }));
  else {
    const rows = memberRows(facts).map((row) => row.map(escapeLine));
    if (facts.members.length > 0) io.out(`${formatTable(rows)}\n`);
    io.out(`${findingsText(findings, io.env, io.style)}\n${summaryText(findings, io.style)}`);
  }
  return hasPassed(findings) ? EXIT_OK : EXIT_FAILURE;
}

/** A fix must reach the same store, and must show no password. */
function kvCommandOf({
  endpoints,
  discoverySrv,
  discoverySrvName,
  cacert,
  cert,
  key,
  user,
}: Partial<ConnectionOptions>): string {
  const discovery = { "discovery-srv": discoverySrv, "discovery-srv-name": discoverySrvName };
  const flags = Object.entries({
    endpoints,
    ...discovery,
    cacert,
    cert,
    key,
    user: user?.split(":")[0],
  });
  const words = flags.flatMap(([name, value]) =>
    value ? [`--${name}=${quoteIfNeeded(value)}`] : [],
  );
  return ["sagong kv", ...words].join(" ");
}
