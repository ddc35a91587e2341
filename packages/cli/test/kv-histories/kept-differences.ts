/**
 * The differences between `sagong kv` and etcdctl that a comparison accepts.
 * docs/reference/store/etcd-differences.md lists them for users. Pure.
 */
import type { Outcome } from "../kv-stores.ts";
import type { Step } from "./draw-history.ts";

export interface Comparison {
  readonly step: Step;
  readonly ours: Outcome;
  readonly theirs: Outcome;
  /** The release of etcdctl, such as 7. */
  readonly minor: number;
  readonly isStoredAlike: boolean;
  /** Whether our command has changed its store. */
  readonly hasWritten: boolean;
}

/** The name of the accepted difference that explains the two outcomes, or undefined. */
export function findKeptDifference(comparison: Comparison): string | undefined {
  const { ours, theirs, hasWritten, isStoredAlike } = comparison;
  if (
    /not supported as output format|is only for `--write-out/.test(ours.err) &&
    (theirs.code !== 0 || theirs.out === "") &&
    !hasWritten
  )
    return "an unsupported format is refused before the request";
  if (ours.err.includes("endkey argument with an empty key") && !hasWritten)
    return "an argument that etcdctl ignores is refused";
  if (!isStoredAlike) return undefined;
  return Object.entries(ANSWERS).find(([, explains]) => explains(comparison))?.[0];
}

const ANSWERS: Readonly<Record<string, (comparison: Comparison) => boolean>> = {
  "etcdctl 3.4 prints its usage to standard output": ({ ours, theirs, minor }) =>
    minor < 7 && ours.code === theirs.code && ours.out === "" && theirs.out.startsWith("NAME:"),
  "etcdctl 3.4 prints healthy endpoints to standard error": ({ step, ours, theirs, minor }) =>
    minor < 7 && ours.code === theirs.code && step.name === "endpoint health" && theirs.out === "",
  "a refused renewal is an error": ({ step, ours, theirs }) =>
    step.name === "lease keep-alive" &&
    theirs.code === 0 &&
    /user name is empty|permission denied/.test(ours.err),
  "txn -i asks for the parts before the login": ({ ours, theirs }) =>
    ours.code === 2 && theirs.code === 2 && ours.out.startsWith("compares:") && theirs.out === "",
  "--count-only works with each format": ({ ours, theirs }) =>
    ours.code === 0 && theirs.err.includes("--count-only is only for"),
  "--stream reads at once what the store cannot stream": ({ ours, theirs }) =>
    ours.code === 0 && /Error: .*Unimplemented.*RangeStream/.test(theirs.err),
  "-w protobuf prints the whole answer about a lease": ({ step, ours, theirs }) =>
    step.name.startsWith("lease") &&
    step.format === "protobuf" &&
    ours.code === 0 &&
    ours.out.includes(theirs.out),
};

/** Removes from the output of a command what differs between two runs, or on purpose. */
export function comparableOutput(out: string, command: string, minor: number): string {
  let text = out;
  for (const [commands, pattern, replacement] of minor < 7
    ? [...VARYING, ...NEW_SINCE_3_4]
    : VARYING)
    if (command.startsWith(commands)) text = text.replaceAll(pattern, replacement);
  return text;
}

/** The start of the commands' names, a pattern, and its replacement. */
type Rewrite = readonly [string, RegExp, string];

const VARYING: readonly Rewrite[] = [
  // The frames of our tables are ASCII. The output is a byte string.
  ["", /^(?:\xe2\x94[\x80-\xbc])+$|^\+[-+]+$/gm, "FRAME"],
  ["", /(?<=^| )\xe2\x94\x82(?= |$)/gm, "|"],
  ["lease grant", /(?<=^lease |"ID" ?: ?)[\da-f]+/gm, "ID"],
  ["lease timetolive", /(?<=remaining\(|"ttl":|"TTL" : )\d+/g, "LEFT"],
  ["endpoint health", /(?:\d+m)?\d[\d.]*(?:m|\xc2\xb5)?s\b/g, "TOOK"],
  // etcdctl measures no time for a failed login, and lists the endpoints as they answer.
  ["endpoint health", /TOOK|http:\/\//g, ""],
  ["endpoint health", / +/g, " "],
  // Our empty lists are [].
  ["endpoint", /^null$/gm, "[]"],
  ["watch", /(?<="Events":)null/g, "[]"],
  ["endpoint status", /,"sagongVersion":"[^"]*"/g, ""],
  // A login writes to the log.
  ["endpoint status", /(?<="raft(?:Applied)?Index" ?: ?|"dbSize(?:InUse)?" ?: ?)\d+/gi, "N"],
  // Our lines and tables have ten columns.
  [
    "endpoint status",
    /^((?:[^,\n]*, ){3})[^,]*, ([^,]*, )(?:[^,]*, ){3}((?:[^,\n]*, ){5}[^,\n]*), [^,\n]*, \w+$/gm,
    "$1$2$3",
  ],
  [
    "endpoint status",
    /^((?:\|[^|\n]*){3})\|[^|\n]*(\|[^|\n]*)(?:\|[^|\n]*){3}((?:\|[^|\n]*){6})(?:\|[^|\n]*){2}\|$/gm,
    "$1$2$3|",
  ],
  ["endpoint status", /[\d.]+ [kM]?B\b|(?<=[,|]) +\d+ ?[,|] +\d+(?= ?[,|] *\|?$)/gm, "N"],
  ["endpoint status", / +/g, " "],
];

/** Debian and conda-forge have only etcdctl 3.4. */
const NEW_SINCE_3_4: readonly Rewrite[] = [
  ["txn", /"(?:response_[a-z_]+|Response[A-Z]\w+)"/g, "RESPONSE"],
  ["", /^"Revision" : 0\n|(?<=^FRAME\n)FRAME\n/gm, ""],
  ["watch", /,"CancelReason":""/g, ""],
  ["member add", / as learner/g, ""],
  ["endpoint status", /,"(?:storageVersion|dbSizeQuota|downgradeInfo)":(?:\{[^}]*\}|[^,}]*)/g, ""],
  ["endpoint status", /^"(?:StorageVersion|DBSizeInUse|DBSizeQuota|Downgrade\w+)" : .*\n/gm, ""],
  ["endpoint status", /(?<="RaftIndex" : .*\n)"RaftTerm" : .*\n/g, ""],
  ["endpoint hashkv", /,"hash_revision":\d+|"HashRevision" : .*\n|(?<=, \d+), \d+$/gm, ""],
  ["endpoint hashkv", /(?<=^(?:\|[^|\n]*){2}\|)[^|\n]*\|$/gm, ""],
];
