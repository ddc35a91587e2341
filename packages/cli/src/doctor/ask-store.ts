/**
 * Asks the members of a store for their state. All questions go out at once, so members that are
 * down or frozen cost one timeout together.
 */
import { once } from "node:events";
import { connect } from "node:tls";
import { encodeUtf8, naturalOrder } from "@sagong/base";
import type {
  CertificateFacts,
  MemberFacts,
  MemberFailure,
  MemberStatus,
  StoreFacts,
} from "@sagong/insight/doctor";
import {
  ClusterService,
  findShortage,
  firstExpiryMs,
  isEtcdError,
  isTransient,
  type Member,
  MonitorService,
  type StatusResponse,
} from "@sagong/kv/client";
import { RpcError, StatusCode } from "@sagong/rpc";
import { errorMessage } from "../kv/error-message.ts";
import { refuseArguments } from "../kv/kv-error.ts";
import type { Session } from "../kv/session.ts";

interface Answer {
  readonly endpoint: string;
  readonly status: StatusResponse;
  readonly more: Pick<
    MemberStatus,
    "isCurrent" | "isInspected" | "disk" | "certificates" | "backup"
  >;
}

type Outcome = Answer | MemberFailure;

/** The key that etcdctl reads for its health check. It does not have to exist. */
const HEALTH_KEY = encodeUtf8("health");

export async function askStore(session: Session, kv: string): Promise<StoreFacts> {
  const { endpoints: given, tls } = await session.connectionSettings();
  const certificates = [...readExpiry("--cacert", tls?.ca), ...readExpiry("--cert", tls?.cert)];
  const asked = new Map<string, Promise<Outcome>>();
  const lists: { readonly term: number; readonly members: readonly Member[] }[] = [];
  // Passwords and tokens that were meant for TLS are never sent without it.
  const isSecure = given.every((url) => url.startsWith("https:"));
  const urlOf = ({ clientUrls }: Member): string | undefined =>
    clientUrls.find((url) => given.includes(url)) ??
    clientUrls.find((url) => (isSecure ? /^https:/ : /^https?:/).test(url));
  const ask = (url: string): unknown =>
    asked.getOrInsertComputed(url, () =>
      askMember(session, url, (members, term) => {
        lists.push({ term, members });
        for (const other of members.flatMap((member) => urlOf(member) ?? [])) ask(other);
      }),
    );
  for (const url of given) ask(url);
  let outcomes: readonly Outcome[] = [];
  while (outcomes.length < asked.size) outcomes = await Promise.all(asked.values());

  // A member that is cut off may name an earlier leader, and earlier members.
  const answers = outcomes
    .filter((one) => "status" in one)
    .toSorted(
      (a, b) => +b.more.isCurrent - +a.more.isCurrent || b.status.raftTerm - a.status.raftTerm,
    );
  const failures = outcomes.flatMap((one): readonly MemberFailure[] => {
    if ("cause" in one) return [one];
    return lists.length > 0
      ? []
      : [{ endpoint: one.endpoint, cause: "learner", message: "it lists no members" }];
  });
  const answerOf = (id: bigint | undefined): Answer | undefined =>
    answers.find(({ status }) => status.header?.memberId === id);
  const leaderId = answers[0]?.status.leader;
  const listed = lists.toSorted((a, b) => b.term - a.term)[0]?.members ?? [];
  const members = listed.map((member): MemberFacts => {
    const { id, name, isLearner } = member;
    const answer = answerOf(id);
    const endpoint = answer?.endpoint ?? urlOf(member) ?? "-";
    const role = isLearner ? "learner" : id === leaderId ? "leader" : "follower";
    const alarms = alarmsOf(id, answer ?? answers[0], listed);
    const known = { id: id.toString(16), name, endpoint, role, alarms } as const;
    if (answer) return { ...known, status: statusOf(answer, answerOf(leaderId)) };
    const message =
      member.clientUrls.length === 0
        ? "it has not started yet"
        : "it advertises no client URL that leads to it; name it in --endpoints";
    const failure = failures.find((one) => one.endpoint === endpoint);
    return { ...known, failure: failure ?? { endpoint, cause: "silent", message } };
  });
  return {
    members: members.toSorted((a, b) => naturalOrder(a.name, b.name)),
    strays: failures.filter(
      ({ endpoint }) =>
        given.includes(endpoint) && !members.some((one) => one.failure?.endpoint === endpoint),
    ),
    clusterIds: [
      ...new Set(answers.map(({ status }) => status.header?.clusterId.toString(16) ?? "")),
    ],
    certificates,
    kv,
    nowMs: session.clock.wallMs(),
  };
}

async function askMember(
  session: Session,
  endpoint: string,
  onMembers: (members: readonly Member[], term: number) => void,
): Promise<Outcome> {
  const { callOptions } = session;
  const client = await session.memberClient(endpoint);
  // A login needs a quorum. Without one, only a call without a user shows that the member runs.
  const clients = [client, await session.anonymousClient(endpoint)].filter(
    (one) => one !== undefined,
  );
  const lists = clients.map(async (one) => {
    const { members, header } = await one.call(ClusterService.methods.memberList, {}, callOptions);
    onMembers(members, header?.raftTerm ?? 0);
  });
  const [status, inspection, read, list, anonymous] = await Promise.allSettled([
    client.status(callOptions),
    client.call(MonitorService.methods.inspect, {}, callOptions),
    client.range({ key: HEALTH_KEY, countOnly: true }, callOptions),
    ...lists,
  ]);
  if (status.status === "rejected") return failureOf(endpoint, status.reason, anonymous);
  // A learner does not list the members.
  if (list?.status === "rejected" && !status.value.isLearner)
    return failureOf(endpoint, list.reason, anonymous);
  const inspected = inspection.status === "fulfilled" ? inspection.value : undefined;
  if (inspection.status === "rejected" && !hasStatus(inspection.reason, StatusCode.unimplemented))
    return failureOf(endpoint, inspection.reason, anonymous);
  // "Permission denied" is also the answer of a working member.
  const hasRead =
    read.status === "fulfilled" || hasStatus(read.reason, StatusCode.permissionDenied);
  return {
    endpoint,
    status: status.value,
    more: {
      isCurrent: hasRead && status.value.leader !== 0n,
      isInspected: inspected !== undefined,
      disk: inspected?.disk,
      backup: inspected?.backup,
      certificates: inspected?.certificates ?? (await readServedCertificate(session, endpoint)),
    },
  };
}

function hasStatus(error: unknown, code: StatusCode): boolean {
  return error instanceof RpcError && error.code === code;
}

function failureOf(
  endpoint: string,
  error: unknown,
  anonymous: PromiseSettledResult<void> | undefined,
): MemberFailure {
  if (!(error instanceof RpcError)) throw error;
  const isLate = error.code === StatusCode.deadlineExceeded;
  const message = isLate ? "timed out" : errorMessage(error);
  if (/certificate|\bTLS|SSL/i.test(error.message)) return { endpoint, cause: "tls", message };
  if (isEtcdError(error, "notSupportedForLearner")) return { endpoint, cause: "learner", message };
  if (!isTransient(error)) return { endpoint, cause: "refused", message };
  const isRunning =
    anonymous?.status === "fulfilled" || isEtcdError(anonymous?.reason, "userEmpty");
  return { endpoint, cause: isRunning ? "login" : "silent", message };
}

/** etcd does not tell of its certificates, so only the one of its handshake is known. */
async function readServedCertificate(
  session: Session,
  endpoint: string,
): Promise<readonly CertificateFacts[]> {
  const { protocol, hostname, port } = new URL(endpoint);
  if (protocol !== "https:") return [];
  const { tls } = await session.connectionSettings();
  const host = hostname.replace(/^\[|\]$/g, "");
  // Nothing is sent, and the calls before have verified the member.
  const socket = connect({
    host,
    port: Number(port || 443),
    cert: tls?.cert,
    key: tls?.key,
    rejectUnauthorized: false,
  });
  try {
    await once(socket, "secureConnect", {
      signal: AbortSignal.timeout(session.callOptions.timeoutMs),
    });
    const expiresMs = socket.getPeerX509Certificate()?.validToDate.getTime();
    return expiresMs === undefined ? [] : [{ flag: "--cert-file", expiresMs }];
  } catch (error) {
    session.io.err(`Cannot read the certificate of ${endpoint}: ${errorMessage(error)}\n`);
    return [];
  } finally {
    socket.destroy();
  }
}

/**
 * Each status lists the alarms of all members, as `memberID:1 alarm:NOSPACE`. An alarm raised by
 * hand may name no member, or an unknown one. It then counts for all.
 */
function alarmsOf(
  own: bigint,
  answer: Answer | undefined,
  members: readonly Member[],
): readonly string[] {
  const alarms = answer?.status.errors.flatMap((error) => {
    const [, text = "0", alarm] = /^(?:memberID:\s*(\d+)\s+)?alarm:\s*(\w+)/.exec(error) ?? [];
    const isOfOther = members.some(({ id }) => id !== own && id === BigInt(text));
    return alarm === undefined || isOfOther ? [] : [alarm];
  });
  return [...new Set(alarms)];
}

function readExpiry(flag: string, pem: string | undefined): readonly CertificateFacts[] {
  try {
    return pem === undefined ? [] : [{ flag, expiresMs: firstExpiryMs(pem) }];
  } catch (error) {
    return refuseArguments(
      `Cannot use ${flag}: ${errorMessage(error)}, expected certificates in PEM`,
    );
  }
}

function statusOf({ status, more }: Answer, leader: Answer | undefined): MemberStatus {
  const { header, sagongVersion, dbSizeQuota } = status;
  return {
    product: sagongVersion ? "Sagong" : "etcd",
    version: sagongVersion || status.version,
    revision: header?.revision ?? 0,
    // Members answer one after another, so a follower may even be ahead.
    lag: leader && Math.max(0, leader.status.raftIndex - status.raftAppliedIndex),
    sizeBytes: status.dbSize,
    quotaBytes: dbSizeQuota > 0 ? dbSizeQuota : undefined,
    shortage: findShortage(status),
    ...more,
  };
}
