/**
 * `-w json`: prints responses as Go's encoding/json prints the etcd client's structs, because
 * scripts parse this output. The structs' field names follow no common style: `cluster_id`, `ID`,
 * `granted-ttl`, `Response`, … Lease responses contain the header's fields next to their own
 * fields.
 */
import type {
  Event,
  KeyValue,
  Member,
  RangeResponse,
  ResponseHeader,
  ResponseOp,
  StatusResponse,
  TxnResponse,
} from "@sagong/kv/client";
import { formatDuration } from "../text/duration.ts";
import { unpaddedHex } from "../text/integer.ts";
import { timestampText } from "../text/period.ts";
import type { Pieces, Printer, Results } from "./results.ts";

/** With `--hex`, member ids are hexadecimal, and zeros are also printed. */
export function jsonPrinter({ isHex }: { readonly isHex: boolean }): Printer {
  const members = (of: readonly Member[]): GoJson =>
    isHex ? of.map(hexMember) : omitEmpty(of.map(member));
  const headerOf = isHex ? hexHeader : header;
  return {
    ...PRINTER,
    "member list": (response) =>
      line({ header: headerOf(response.header), members: members(response.members) }),
    "member change": ({ response }) =>
      line({
        header: headerOf(response.header),
        member: response.member && (isHex ? hexMember : member)(response.member),
        members: members(response.members),
      }),
  };
}

const PRINTER: Printer = {
  get: ({ response }) => rangeLine(response),
  put: (response) => line(put(response)),
  del: (response) => line(del(response)),
  txn: (response) => line(txn(response)),
  watch: ({ header: of, events, compactRevision = 0 }) =>
    line({
      Header: header(of) ?? {},
      Events: events.map(event),
      CompactRevision: compactRevision,
      Canceled: compactRevision > 0,
      Created: false,
      CancelReason: "",
    }),
  "lease grant": ({ header: of, id, ttl, error }) =>
    line({ ...header(of), ID: id, TTL: ttl, Error: error }),
  "lease revoke": ({ response }) => line({ header: header(response.header) }),
  "lease timetolive": ({ response: { header: of, id, ttl, grantedTtl, keys } }) =>
    line({
      ...header(of),
      id,
      ttl,
      "granted-ttl": grantedTtl,
      keys: keys.length === 0 ? null : keys,
    }),
  "lease list": ({ header: of, leases }) =>
    line({ ...header(of), leases: leases.map(({ id }) => ({ id })) }),
  "lease keep-alive": ({ header: of, id, ttl }) => line({ ...header(of), ID: id, TTL: ttl }),
  "snapshot status": ({ hash, revision, totalKeys, sizeBytes }) =>
    line({ hash, revision, totalKey: totalKeys, totalSize: sizeBytes }),
  "backup status": ({ periods, revisions }) =>
    line({
      periods: periods.map(({ fromMs, toMs, fromRevision, toRevision }) => ({
        from: timestampText(fromMs),
        to: timestampText(toMs),
        fromRevision,
        toRevision,
      })),
      revisions: revisions.map(({ from, to }) => ({ from, to })),
    }),
  done: ({ response }) => line({ header: header(response.header) }),
  alarms: ({ header: of, alarms }) =>
    line({
      header: header(of),
      alarms: omitEmpty(
        alarms.map(({ memberId, alarm }) => ({
          memberID: omitEmpty(memberId),
          alarm: omitEmpty(alarm),
        })),
      ),
    }),
  "auth status": ({ header: of, enabled, authRevision }) =>
    line({
      header: header(of),
      enabled: omitEmpty(enabled),
      authRevision: omitEmpty(authRevision),
    }),
  "user get": ({ response: { header: of, roles } }) =>
    line({ header: header(of), roles: omitEmpty(roles) }),
  "user list": ({ header: of, users }) => line({ header: header(of), users: omitEmpty(users) }),
  "role get": ({ response: { header: of, perm } }) =>
    line({
      header: header(of),
      perm: omitEmpty(
        perm.map(({ permType, key, rangeEnd }) => ({
          permType: omitEmpty(permType),
          key: omitEmpty(key),
          range_end: omitEmpty(rangeEnd),
        })),
      ),
    }),
  "role list": ({ header: of, roles }) => line({ header: header(of), roles: omitEmpty(roles) }),
  downgrade: ({ response: { header: of, version } }) =>
    line({ header: header(of), version: omitEmpty(version) }),
  "endpoint status": (statuses) =>
    line(statuses.map((of) => ({ Endpoint: of.endpoint, Status: status(of.status) }))),
  "endpoint health": (healths) => line(healths.map(health)),
  "endpoint hashkv": (hashes) =>
    line(
      hashes.map(({ endpoint, response }) => ({
        Endpoint: endpoint,
        HashKV: {
          header: header(response.header),
          hash: omitEmpty(response.hash),
          compact_revision: omitEmpty(response.compactRevision),
          hash_revision: omitEmpty(response.hashRevision),
        },
      })),
    ),
};

function line(value: GoJson): Pieces {
  return [goJson(value), "\n"];
}

const KEYS_PER_PIECE = 200;

/**
 * A long list becomes bytes piece by piece, because one text would be copied and searched several
 * times. Its base64 and digits need no escapes.
 */
function rangeLine(response: RangeResponse): Pieces {
  const { kvs } = response;
  if (kvs.length <= KEYS_PER_PIECE) return line(range(response));
  const [head = "", tail = ""] = goJson({ ...range({ ...response, kvs: [] }), kvs: [] }).split(
    "[]",
  );
  const pieces: Uint8Array[] = [];
  for (let at = 0; at < kvs.length; at += KEYS_PER_PIECE) {
    const texts = kvs.slice(at, at + KEYS_PER_PIECE).map(keyValueText);
    pieces.push(Buffer.from(`${at === 0 ? "[" : ","}${texts.join(",")}`, "latin1"));
  }
  return [head, ...pieces, `]${tail}\n`];
}

type Fields = Readonly<Record<string, GoJson>>;

function header(of: ResponseHeader | undefined): Fields | undefined {
  if (!of) return undefined;
  return {
    cluster_id: omitEmpty(of.clusterId),
    member_id: omitEmpty(of.memberId),
    revision: omitEmpty(of.revision),
    raft_term: omitEmpty(of.raftTerm),
  };
}

function keyValue(kv: KeyValue | undefined): Verbatim | undefined {
  return kv && new Verbatim(keyValueText(kv));
}

/** Needs no object, because a range may have millions of pairs. */
function keyValueText({
  key,
  createRevision,
  modRevision,
  version,
  value,
  lease,
}: KeyValue): string {
  let text = key.length > 0 ? `"key":"${key.toBase64()}"` : "";
  if (createRevision !== 0) text += `${text && ","}"create_revision":${createRevision}`;
  if (modRevision !== 0) text += `${text && ","}"mod_revision":${modRevision}`;
  if (version !== 0) text += `${text && ","}"version":${version}`;
  if (value.length > 0) text += `${text && ","}"value":"${value.toBase64()}"`;
  if (lease !== 0n) text += `${text && ","}"lease":${lease}`;
  return `{${text}}`;
}

/** Text that is JSON already. */
class Verbatim {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

function range(response: RangeResponse): Fields {
  return {
    header: header(response.header),
    kvs: omitEmpty(response.kvs.map(keyValue)),
    more: omitEmpty(response.more),
    count: omitEmpty(response.count),
  };
}

function put(response: Results["put"]): Fields {
  return { header: header(response.header), prev_kv: keyValue(response.prevKv) };
}

function del(response: Results["del"]): Fields {
  return {
    header: header(response.header),
    deleted: omitEmpty(response.deleted),
    prev_kvs: omitEmpty(response.prevKvs.map(keyValue)),
  };
}

function txn(response: TxnResponse): Fields {
  return {
    header: header(response.header),
    succeeded: omitEmpty(response.succeeded),
    responses: omitEmpty(response.responses.map((op) => ({ Response: responseOpJson(op) }))),
  };
}

function responseOpJson({ response }: ResponseOp): GoJson {
  switch (response?.kind) {
    case "responseRange":
      return { response_range: range(response.value) };
    case "responsePut":
      return { response_put: put(response.value) };
    case "responseDeleteRange":
      return { response_delete_range: del(response.value) };
    case "responseTxn":
      return { response_txn: txn(response.value) };
    case undefined:
      return null;
  }
}

function event({ type, kv, prevKv }: Event): Fields {
  return { type: omitEmpty(type), kv: keyValue(kv), prev_kv: keyValue(prevKv) };
}

function member(of: Member): Fields {
  return {
    ID: omitEmpty(of.id),
    name: omitEmpty(of.name),
    peerURLs: omitEmpty(of.peerUrls),
    clientURLs: omitEmpty(of.clientUrls),
    isLearner: omitEmpty(of.isLearner),
  };
}

function hexHeader(of: ResponseHeader | undefined): Fields | undefined {
  if (!of) return undefined;
  return {
    ...header(of),
    cluster_id: unpaddedHex(of.clusterId),
    member_id: unpaddedHex(of.memberId),
  };
}

function hexMember(of: Member): Fields {
  return { ...member(of), ID: unpaddedHex(of.id) };
}

/** etcdctl's fields, and Sagong's version. */
function status(of: StatusResponse): Fields {
  return {
    header: header(of.header),
    version: omitEmpty(of.version),
    dbSize: omitEmpty(of.dbSize),
    leader: omitEmpty(of.leader),
    raftIndex: omitEmpty(of.raftIndex),
    raftTerm: omitEmpty(of.raftTerm),
    raftAppliedIndex: omitEmpty(of.raftAppliedIndex),
    errors: omitEmpty(of.errors),
    dbSizeInUse: omitEmpty(of.dbSizeInUse),
    isLearner: omitEmpty(of.isLearner),
    storageVersion: omitEmpty(of.storageVersion),
    dbSizeQuota: omitEmpty(of.dbSizeQuota),
    downgradeInfo: of.downgradeInfo && {
      enabled: omitEmpty(of.downgradeInfo.enabled),
      targetVersion: omitEmpty(of.downgradeInfo.targetVersion),
    },
    sagongVersion: omitEmpty(of.sagongVersion),
  };
}

function health({
  endpoint,
  isHealthy,
  tookMs,
  error,
}: Results["endpoint health"][number]): Fields {
  return {
    endpoint,
    health: isHealthy,
    took: formatDuration(tookMs),
    error: omitEmpty(error),
  };
}

/**
 * Writes JSON like Go's encoding/json: bytes in base64, 64-bit numbers as digits, and `<`, `>` and
 * `&` escaped. For fields that Go omits if they are empty, the caller uses `omitEmpty`.
 */
type GoJson =
  | string
  | number
  | bigint
  | boolean
  | null
  | undefined
  | Uint8Array
  | Verbatim
  | readonly GoJson[]
  | { readonly [name: string]: GoJson };

/** One line of JSON. Fields keep their order, and undefined fields are omitted. */
function goJson(value: GoJson): string {
  if (value === null || value === undefined) return "null";
  if (typeof value === "string") return goJsonString(value);
  if (typeof value !== "object") return String(value);
  if (value instanceof Uint8Array) return `"${value.toBase64()}"`;
  if (value instanceof Verbatim) return value.text;
  if (isList(value)) return `[${value.map(goJson).join(",")}]`;
  let fields = "";
  for (const name in value) {
    if (value[name] !== undefined) fields += `${fields && ","}"${name}":${goJson(value[name])}`;
  }
  return `{${fields}}`;
}

/** `Array.isArray` does not narrow read-only arrays. */
function isList(value: GoJson): value is readonly GoJson[] {
  return Array.isArray(value);
}

function goJsonString(text: string): string {
  return JSON.stringify(text).replaceAll(
    /[<>&\u2028\u2029]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

/** Go's `omitempty`: undefined for false, zero and empty values. */
function omitEmpty(value: GoJson): GoJson {
  if (value === 0 || value === 0n || value === false || value === "") return undefined;
  if (value instanceof Uint8Array && value.length === 0) return undefined;
  if (Array.isArray(value) && value.length === 0) return undefined;
  return value;
}
