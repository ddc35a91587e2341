/**
 * `-w simple`, the default: unformatted keys and values, one per line. Texts and their order match
 * etcdctl byte for byte, because scripts read them.
 */
import { escapeLine } from "@sagong/base";
import { type Event, EventType, type KeyValue, type ResponseOp } from "@sagong/kv/client";
import { formatDuration } from "../text/duration.ts";
import { hexId } from "../text/integer.ts";
import { hashRow, memberRow, snapshotRow, statusRow } from "./endpoint-rows.ts";
import { ADMINISTRATION } from "./simple-administration.ts";
import { timestampText } from "../text/period.ts";
import type { Pieces, Printer, Results } from "./results.ts";

export interface SimpleOptions {
  /** Whether keys and values are printed as `\x66\x6f\x6f`. */
  readonly isHex: boolean;
}

export function simplePrinter({ isHex }: SimpleOptions): Printer {
  const formatBytes = (bytes: Uint8Array): string | Uint8Array =>
    isHex ? escapedHex(bytes) : bytes;
  const pair = ({ key, value }: KeyValue): Pieces =>
    value.length === 0
      ? [formatBytes(key), "\n\n"]
      : [formatBytes(key), "\n", formatBytes(value), "\n"];
  const get = ({ response, show = "everything" }: Results["get"]): Pieces => {
    if (show === "count") return [`${response.count}\n`];
    if (show === "values") return response.kvs.flatMap(({ value }) => [formatBytes(value), "\n"]);
    // `flatMap` takes several times as long for a long list.
    const pieces: (string | Uint8Array)[] = [];
    for (const kv of response.kvs) pieces.push(...pair(kv));
    return pieces;
  };
  const put = ({ prevKv }: Results["put"]): Pieces => ["OK\n", ...(prevKv ? pair(prevKv) : [])];
  const del = ({ deleted, prevKvs }: Results["del"]): Pieces => [
    `${deleted}\n`,
    ...prevKvs.flatMap(pair),
  ];
  const txn = ({ succeeded, responses }: Results["txn"]): Pieces => [
    succeeded ? "SUCCESS\n" : "FAILURE\n",
    ...responses.flatMap((op) => ["\n", ...answer(op)]),
  ];
  const answer = ({ response }: ResponseOp): Pieces => {
    switch (response?.kind) {
      case "responseRange":
        return get({ response: response.value });
      case "responsePut":
        return put(response.value);
      case "responseDeleteRange":
        return del(response.value);
      case "responseTxn":
        return txn(response.value);
      case undefined:
        return ["unexpected response without content\n"];
    }
  };
  const event = ({ type, kv, prevKv }: Event): Pieces => [
    type === EventType.DELETE ? "DELETE\n" : "PUT\n",
    ...(prevKv ? pair(prevKv) : []),
    ...(kv ? pair(kv) : []),
  ];
  return {
    get,
    put,
    del,
    txn,
    watch: ({ events }) => events.flatMap(event),
    ...LEASES,
    ...ADMINISTRATION,
    "member list": ({ members }) =>
      members.map((member) => `${escapeLine(memberRow(member).join(", "))}\n`),
    "snapshot status": (status) => [`${snapshotRow(status).join(", ")}\n`],
    "backup status": ({ periods }) =>
      periods.map(({ fromMs, toMs, fromRevision, toRevision }) => {
        const revisions = `revisions ${fromRevision} to ${toRevision}`;
        return `can be restored from ${timestampText(fromMs)} to ${timestampText(toMs)}, ${revisions}\n`;
      }),
    "endpoint status": (statuses) => statuses.map((status) => `${statusRow(status).join(", ")}\n`),
    "endpoint health": (healths) => healths.map(healthText),
    "endpoint hashkv": (hashes) => hashes.map((hash) => `${hashRow(hash).join(", ")}\n`),
  };
}

const LEASES = {
  "lease grant": ({ id, ttl }) => [`lease ${hexId(id)} granted with TTL(${ttl}s)\n`],
  "lease revoke": ({ id }) => [`lease ${hexId(id)} revoked\n`],
  "lease timetolive": ({ response: { id, ttl, grantedTtl, keys }, withKeys }) => {
    if (grantedTtl === 0) return [`lease ${hexId(id)} already expired\n`];
    const line = `lease ${hexId(id)} granted with TTL(${grantedTtl}s), remaining(${ttl}s)`;
    if (!withKeys) return [`${line}\n`];
    const list = keys.flatMap((key, i) => (i === 0 ? [key] : [" ", key]));
    return [`${line}, attached keys([`, ...list, "])\n"];
  },
  "lease list": ({ leases }) => [
    `found ${leases.length} leases\n`,
    ...leases.map(({ id }) => `${hexId(id)}\n`),
  ],
  "lease keep-alive": ({ id, ttl }) => [`lease ${hexId(id)} keepalived with TTL(${ttl})\n`],
} satisfies Printer;

function healthText({
  endpoint,
  isHealthy,
  tookMs,
  error,
}: Results["endpoint health"][number]): string {
  return isHealthy
    ? `${endpoint} is healthy: successfully committed proposal: took = ${formatDuration(tookMs)}\n`
    : `${endpoint} is unhealthy: failed to commit proposal: ${error}\n`;
}

function escapedHex(bytes: Uint8Array): string {
  let text = "";
  for (const byte of bytes) text += `\\x${byte.toString(16).padStart(2, "0")}`;
  return text;
}
