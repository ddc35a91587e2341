/** `-w table`: tables exist only for lists of members and endpoints. As in etcdctl, other results are refused. */
import { escapeLine } from "@sagong/base";
import { formatDuration } from "../text/duration.ts";
import { hashRow, memberRow, periodRow, snapshotRow, statusRow } from "./endpoint-rows.ts";
import type { Printer } from "./results.ts";

const MEMBER_HEADER = ["ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER"];
const STATUS_HEADER = [
  "ENDPOINT",
  "ID",
  "VERSION",
  "DB SIZE",
  "IS LEADER",
  "IS LEARNER",
  "RAFT TERM",
  "RAFT INDEX",
  "RAFT APPLIED INDEX",
  "ERRORS",
];

export const TABLE_PRINTER: Printer = {
  "snapshot status": (status) => [
    asciiTable(["HASH", "REVISION", "TOTAL KEYS", "TOTAL SIZE"], [snapshotRow(status)]),
  ],
  "backup status": ({ periods }) => [
    asciiTable(["RESTORABLE FROM", "TO", "FROM REVISION", "TO REVISION"], periods.map(periodRow)),
  ],
  "member list": ({ members }) => [asciiTable(MEMBER_HEADER, members.map(memberRow))],
  "endpoint status": (statuses) => [asciiTable(STATUS_HEADER, statuses.map(statusRow))],
  "endpoint health": (healths) => [
    asciiTable(
      ["ENDPOINT", "HEALTH", "TOOK", "ERROR"],
      healths.map(({ endpoint, isHealthy, tookMs, error }) => [
        endpoint,
        String(isHealthy),
        formatDuration(tookMs),
        error,
      ]),
    ),
  ],
  "endpoint hashkv": (hashes) => [
    asciiTable(["ENDPOINT", "HASH", "HASH REVISION"], hashes.map(hashRow)),
  ],
};

type Row = readonly string[];

/** A table with a frame of `+`, `-` and `|`. Headings are centred, cells are aligned to the right. */
function asciiTable(header: Row, given: readonly Row[]): string {
  const rows = given.map((row) => row.map(escapeLine));
  const widths = header.map((heading, i) =>
    Math.max(heading.length, ...rows.map((row) => row[i]?.length ?? 0)),
  );
  const frame = `+${widths.map((width) => "-".repeat(width + 2)).join("+")}+\n`;
  const line = (row: Row, align: (text: string, width: number) => string): string =>
    `|${widths.map((width, i) => ` ${align(row[i] ?? "", width)} `).join("|")}|\n`;
  const body = rows.map((row) => line(row, (text, width) => text.padStart(width)));
  return [frame, line(header, centred), frame, ...body, body.length > 0 ? frame : ""].join("");
}

function centred(text: string, width: number): string {
  const left = Math.floor((width - text.length) / 2);
  return `${" ".repeat(left)}${text}`.padEnd(width);
}
