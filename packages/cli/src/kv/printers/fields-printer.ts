/** `-w fields`: one `"Name" : value` per line. Keys and values are quoted like Go strings. */
import {
  type Event,
  EventType,
  type KeyValue,
  type RangeResponse,
  type ResponseHeader,
  type ResponseOp,
} from "@sagong/kv/client";
import { formatDuration } from "../text/duration.ts";
import { hexId, unpaddedHex } from "../text/integer.ts";
import { quote } from "../text/quote.ts";
import { encodeUtf8 } from "@sagong/base";
import { alarmName, PERMISSION_NAMES } from "./enum-names.ts";
import { timestampText } from "../text/period.ts";
import type { Pieces, Printer, Results } from "./results.ts";

/** With `--hex`, the ids of clusters, members and leases are hexadecimal. */
export function fieldsPrinter({ isHex }: { readonly isHex: boolean }): Printer {
  const ids = isHex ? { member: unpaddedHex, lease: hexId } : { member: String, lease: String };
  return { ...keysAndLeases(ids), ...administration(ids) };
}

interface IdFormats {
  readonly member: (id: bigint) => string;
  readonly lease: (id: bigint) => string;
}

function keysAndLeases(ids: IdFormats): Printer {
  return {
    get: ({ response }) => range(response, ids),
    put: (response) => put(response, ids),
    del: (response) => del(response, ids),
    txn: (response) => txn(response, ids),
    watch: ({ header: of, events }) => [
      ...header(of, ids),
      ...events.flatMap((one) => event(one, ids)),
    ],
    "lease grant": ({ header: of, id, ttl }) => [
      ...header(of, ids),
      field("ID", ids.lease(id)),
      field("TTL", ttl),
    ],
    "lease revoke": ({ response }) => header(response.header, ids),
    "lease timetolive": ({ response: { header: of, id, ttl, grantedTtl, keys } }) => [
      ...header(of, ids),
      field("ID", ids.lease(id)),
      field("TTL", ttl),
      field("GrantedTTL", grantedTtl),
      ...keys.map((key) => field("Key", key)),
    ],
    "lease list": ({ header: of, leases }) => [
      ...header(of, ids),
      ...leases.map(({ id }) => field("ID", ids.lease(id))),
    ],
    "lease keep-alive": ({ header: of, id, ttl }) => [
      ...header(of, ids),
      field("ID", ids.lease(id)),
      field("TTL", ttl),
    ],
  };
}

function administration(ids: IdFormats): Printer {
  return {
    "member list": ({ header: of, members }) => [
      ...header(of, ids),
      ...members.flatMap((member) => [
        field("ID", ids.member(member.id)),
        field("Name", encodeUtf8(member.name)),
        ...member.peerUrls.map((url) => field("PeerURL", encodeUtf8(url))),
        ...member.clientUrls.map((url) => field("ClientURL", encodeUtf8(url))),
        field("IsLearner", member.isLearner),
        "\n",
      ]),
    ],
    "snapshot status": ({ hash, revision, totalKeys, sizeBytes }) => [
      field("Hash", hash),
      field("Revision", revision),
      field("Keys", totalKeys),
      field("Size", sizeBytes),
    ],
    "backup status": ({ periods }) =>
      periods.flatMap(({ fromMs, toMs, fromRevision, toRevision }) => [
        field("From", encodeUtf8(timestampText(fromMs))),
        field("To", encodeUtf8(timestampText(toMs))),
        field("FromRevision", fromRevision),
        field("ToRevision", toRevision),
        "\n",
      ]),
    done: ({ response }) => header(response.header, ids),
    alarms: ({ header: of, alarms }) => [
      ...header(of, ids),
      ...alarms.flatMap(({ memberId, alarm }) => [
        field("MemberID", ids.member(memberId)),
        field("AlarmType", alarmName(alarm)),
        "\n",
      ]),
    ],
    // Two spaces before the value, like etcdctl.
    "role get": ({ response: { header: of, perm } }) => [
      ...header(of, ids),
      ...perm.flatMap(({ permType, key, rangeEnd }) => [
        field("PermType", ` ${PERMISSION_NAMES[permType] ?? permType}`),
        field("Key", key),
        field("RangeEnd", rangeEnd),
      ]),
    ],
    "role list": ({ header: of, roles }) => [
      ...header(of, ids),
      `"Roles" :${roles.map((role) => ` ${quote(encodeUtf8(role))}`).join("")}\n`,
    ],
    "endpoint status": (statuses) => statuses.flatMap((one) => status(one, ids)),
    "endpoint health": (healths) =>
      healths.flatMap(({ endpoint, isHealthy, tookMs, error }) => [
        field("Endpoint", encodeUtf8(endpoint)),
        field("Health", isHealthy),
        field("Took", formatDuration(tookMs)),
        field("Error", error),
        "\n",
      ]),
    "endpoint hashkv": (hashes) =>
      hashes.flatMap(({ endpoint, response }) => [
        ...header(response.header, ids),
        field("Endpoint", encodeUtf8(endpoint)),
        field("Hash", response.hash),
        field("HashRevision", response.hashRevision),
        "\n",
      ]),
  };
}

/** Bytes are quoted; other values are printed unchanged. */
function field(name: string, value: string | number | bigint | boolean | Uint8Array): string {
  return `"${name}" : ${value instanceof Uint8Array ? quote(value) : String(value)}\n`;
}

function header(of: ResponseHeader | undefined, ids: IdFormats): Pieces {
  if (!of) return [];
  return [
    field("ClusterID", ids.member(of.clusterId)),
    field("MemberID", ids.member(of.memberId)),
    ...(of.revision > 0 ? [field("Revision", of.revision)] : []),
    field("RaftTerm", of.raftTerm),
  ];
}

/** Fields of a key-value pair. `prefix` is "" or "Prev". */
function keyValue(prefix: string, kv: KeyValue, ids: IdFormats): Pieces {
  return [
    field(`${prefix}Key`, kv.key),
    field(`${prefix}CreateRevision`, kv.createRevision),
    field(`${prefix}ModRevision`, kv.modRevision),
    field(`${prefix}Version`, kv.version),
    field(`${prefix}Value`, kv.value),
    field(`${prefix}Lease`, ids.lease(kv.lease)),
  ];
}

function range(response: RangeResponse, ids: IdFormats): Pieces {
  return [
    ...header(response.header, ids),
    ...response.kvs.flatMap((kv) => keyValue("", kv, ids)),
    field("More", response.more),
    field("Count", response.count),
  ];
}

function put(response: Results["put"], ids: IdFormats): Pieces {
  return [
    ...header(response.header, ids),
    ...(response.prevKv ? keyValue("Prev", response.prevKv, ids) : []),
  ];
}

function del(response: Results["del"], ids: IdFormats): Pieces {
  return [
    ...header(response.header, ids),
    field("Deleted", response.deleted),
    ...response.prevKvs.flatMap((kv) => keyValue("Prev", kv, ids)),
  ];
}

function txn(response: Results["txn"], ids: IdFormats): Pieces {
  return [
    ...header(response.header, ids),
    field("Succeeded", response.succeeded),
    ...response.responses.flatMap((one) => responseOpFields(one, ids)),
  ];
}

function responseOpFields({ response }: ResponseOp, ids: IdFormats): Pieces {
  switch (response?.kind) {
    case "responseRange":
      return range(response.value, ids);
    case "responsePut":
      return put(response.value, ids);
    case "responseDeleteRange":
      return del(response.value, ids);
    case "responseTxn":
      return txn(response.value, ids);
    case undefined:
      return [];
  }
}

function event({ type, kv, prevKv }: Event, ids: IdFormats): Pieces {
  return [
    field("Type", type === EventType.DELETE ? "DELETE" : "PUT"),
    ...(prevKv ? keyValue("Prev", prevKv, ids) : []),
    ...(kv ? keyValue("", kv, ids) : []),
  ];
}

function status(
  { endpoint, status: of }: Results["endpoint status"][number],
  ids: IdFormats,
): Pieces {
  return [
    ...header(of.header, ids),
    field("Version", encodeUtf8(of.version)),
    field("StorageVersion", encodeUtf8(of.storageVersion)),
    field("DBSize", of.dbSize),
    field("DBSizeInUse", of.dbSizeInUse),
    field("DBSizeQuota", of.dbSizeQuota),
    field("Leader", of.leader),
    field("IsLearner", of.isLearner),
    field("RaftIndex", of.raftIndex),
    field("RaftAppliedIndex", of.raftAppliedIndex),
    field("Errors", `[${of.errors.join(" ")}]`),
    field("Endpoint", encodeUtf8(endpoint)),
    field("DowngradeTargetVersion", encodeUtf8(of.downgradeInfo?.targetVersion ?? "")),
    field("DowngradeEnabled", of.downgradeInfo?.enabled ?? false),
    "\n",
  ];
}
