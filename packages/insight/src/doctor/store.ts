/** Judges a store by the answers of its members. Pure. */
import { humanDuration } from "@sagong/api/meta";
import { formatCount, humanBytes } from "@sagong/base";
import {
  type Finding,
  okFinding,
  problemFinding,
  skippedFinding,
  warningFinding,
} from "./finding.ts";
import {
  BACKUP_SECONDS_MAX,
  CERTIFICATE_DAYS_MIN,
  type CertificateFacts,
  DISK_AVAILABLE_MIN,
  type MemberFacts,
  type MemberFailure,
  type MemberStatus,
  QUOTA_USED_MAX,
  type StoreFacts,
} from "./store-facts.ts";

type Answering = MemberStatus & Pick<MemberFacts, "name" | "alarms">;

const DAY_MS = 86_400_000;
/** A certificate that a weekend would see expire is a problem. */
const URGENT_DAYS = 3;
const RECOVERY = "docs/store/recovery.md";
const RENEW = "Renew it. With a folder of sagong store setup: sagong store setup --renew";

export function diagnoseStore(facts: StoreFacts): readonly Finding[] {
  const { members, strays, clusterIds } = facts;
  if (clusterIds.length > 1) {
    const message = `The endpoints belong to different stores: ${clusterIds.join(", ")}`;
    const fix = `Ask each endpoint alone. To join a member that has begun its own store, see ${RECOVERY}`;
    return [problemFinding("quorum", message, fix)];
  }
  const answering = members.flatMap((member) =>
    member.status ? [{ ...member.status, name: nameOf(member), alarms: member.alarms }] : [],
  );
  const hasQuorum = answering.some(({ isCurrent }) => isCurrent);
  const reached = [
    diagnoseQuorum(facts, hasQuorum),
    ...members.flatMap((member) => diagnoseMember(member, hasQuorum, facts)),
    ...strays.map((failure) => diagnoseFailure(`The endpoint ${failure.endpoint}`, failure)),
  ];
  const certificates = diagnoseCertificates(answering, facts);
  if (answering.length === 0)
    return [...reached, ...certificates.filter(({ level }) => level !== "ok")];
  const alarms = [
    ...answering.flatMap((member) => diagnoseAlarms(member, facts)),
    ...members
      .filter((one) => !one.status && one.alarms.length > 0)
      .map((one) =>
        problemFinding(
          "alarms",
          `${nameOf(one)} has the alarm ${one.alarms.join(" and ")}`,
          `See ${RECOVERY}`,
        ),
      ),
  ];
  const space = answering.flatMap((member) => diagnoseSpace(member, facts));
  return [
    ...reached,
    ...(alarms.length > 0 ? alarms : [okFinding("alarms", "No alarm is raised")]),
    ...space,
    ...certificates,
    diagnoseBackup(answering, facts),
  ];
}

/** A row for each member, under a row of headings. */
export function memberRows({ members, nowMs }: StoreFacts): readonly (readonly string[])[] {
  const rows = members.map((member) => {
    const { endpoint, role, alarms, status } = member;
    if (!status) return [nameOf(member), endpoint, "unknown", ...Array<string>(6).fill("-")];
    const { product, version, lag, sizeBytes, quotaBytes, disk, certificates } = status;
    const leftMs = Math.min(...certificates.map(({ expiresMs }) => expiresMs - nowMs));
    return [
      nameOf(member),
      endpoint,
      role,
      String(lag ?? "-"),
      `${humanBytes(sizeBytes)}${quotaBytes ? ` of ${humanBytes(quotaBytes)}` : ""}`,
      disk ? humanBytes(disk.availableBytes) : "-",
      alarms.join(",") || "none",
      leftMs === Infinity ? "-" : leftMs > 0 ? humanDuration(leftMs) : "expired",
      `${product} ${version}`,
    ];
  });
  return [
    "MEMBER ENDPOINT ROLE LAG QUOTA DISK-FREE ALARMS CERTIFICATES VERSION".split(" "),
    ...rows,
  ];
}

function nameOf({ name, id }: MemberFacts): string {
  return name || id;
}

function diagnoseQuorum({ members, strays }: StoreFacts, hasQuorum: boolean): Finding {
  const voters = members.filter(({ role }) => role !== "learner");
  const needed = Math.floor(voters.length / 2) + 1;
  if (hasQuorum) {
    const working = voters.filter(({ status }) => status?.isCurrent).length;
    const counted = `The store serves, with ${working} of ${formatCount(voters.length, "voter")}`;
    if (working > needed) return okFinding("quorum", `${counted}. It needs ${needed}`);
    if (working < needed)
      return okFinding(
        "quorum",
        "The store serves, although most voters do not answer this machine",
      );
    const fix =
      working === voters.length ? "Run three members: docs/store/operating.md" : undefined;
    return warningFinding("quorum", `${counted}. The loss of one stops it`, fix);
  }
  const causes = [...members.map(({ failure }) => failure), ...strays].map((one) => one?.cause);
  const isShutOut = causes.includes("refused") || causes.includes("tls");
  if (!causes.includes(undefined) && (isShutOut || !causes.includes("login")))
    return problemFinding("quorum", "No member tells its state", "Cure the problems below");
  const count =
    voters.length === 0 ? "" : ` It needs ${needed} of its ${formatCount(voters.length, "voter")}`;
  return problemFinding(
    "quorum",
    `The store has no quorum, so it refuses writes and reads.${count}`,
    `Start the missing members, and let them reach each other. If most are lost, see ${RECOVERY}#a-majority-is-gone-for-good`,
  );
}

function diagnoseMember(
  member: MemberFacts,
  hasQuorum: boolean,
  { kv }: StoreFacts,
): readonly Finding[] {
  const { id, role, status, failure } = member;
  const name = nameOf(member);
  if (member.name === "") {
    const fix = `Start it, or remove it: ${kv} member remove ${id}`;
    return [problemFinding("members", `${name} was added, but has never started`, fix)];
  }
  if (failure && failure.cause !== "learner") return [diagnoseFailure(name, failure)];
  if (role === "learner") {
    const fix = `When its lag is near 0: ${kv} member promote ${id}`;
    return [warningFinding("members", `${name} is a learner, so it does not vote`, fix)];
  }
  if (!hasQuorum || status?.isCurrent) return [];
  return [
    problemFinding(
      "members",
      `${name} runs, but serves no current data. It is cut off, or far behind`,
      "If its lag does not fall, check its log, its disk, and the network to the others' peer URLs",
    ),
  ];
}

const CURES: Readonly<Record<MemberFailure["cause"], readonly [what: string, fix: string]>> = {
  silent: [
    "does not answer",
    `Start or restart it. If it runs, check the network, and whether it expects TLS. If its disk or machine is lost, see ${RECOVERY}`,
  ],
  tls: [
    "fails the TLS handshake",
    "Give --cacert, --cert and --key of this store, and an https endpoint that its certificate names. Renew a certificate that has expired",
  ],
  login: [
    "runs, but finishes no login",
    "A login with a password needs a quorum. A client certificate does not",
  ],
  learner: ["is a learner", "Give the endpoint of a member that votes"],
  refused: [
    "refuses this user",
    "Give a user of this store, with --user, or with --cert and --key",
  ],
};

function diagnoseFailure(subject: string, { cause, message }: MemberFailure): Finding {
  const [what, fix] = CURES[cause];
  return problemFinding("members", `${subject} ${what}: ${message}`, fix);
}

function diagnoseAlarms(member: Answering, facts: StoreFacts): readonly Finding[] {
  const { name, product, shortage = "quota" } = member;
  return member.alarms.map((alarm) => {
    if (alarm !== "NOSPACE") {
      const cure =
        product === "etcd"
          ? `Replace the member, and then: ${facts.kv} alarm disarm`
          : `Check its disk. The others refill it: ${RECOVERY}#a-members-data-is-damaged. An alarm raised by hand ends with: ${facts.kv} alarm disarm`;
      return problemFinding("alarms", `${name} has the alarm ${alarm}: its data is damaged`, cure);
    }
    const message = `${name} has the alarm NOSPACE, so it refuses writes`;
    const { disk } = member;
    if (shortage === "heap") {
      const fix =
        "Revoke leases, or restart the members with a larger --max-old-space-size in NODE_OPTIONS";
      return problemFinding("alarms", `${message}. Its leases fill its heap`, fix);
    }
    if (shortage === "quota" && disk?.availableBytes !== 0)
      return problemFinding(
        "alarms",
        `${message}. It has reached its quota`,
        shrinkCure(member, facts),
      );
    // etcd keeps its alarm after the cure, and an operator may raise one.
    if (product === "etcd" || (shortage === "other-files" && disk && !isNearlyFull(disk)))
      return problemFinding("alarms", `${message}. It has room`, `${facts.kv} alarm disarm`);
    const fix = shortage === "disk" ? shrinkCure(member, facts, "enlarge its disk") : FREE_DISK;
    return problemFinding("alarms", `${message}. Its disk is full`, fix);
  });
}

const FREE_DISK = "Free or enlarge its disk, but delete nothing in the store's data directory";

function shrinkCure(
  { product, revision }: Answering,
  { kv }: StoreFacts,
  other = "raise --quota-backend-bytes",
): string {
  const more = product === "etcd" ? ` && ${kv} defrag --cluster && ${kv} alarm disarm` : "";
  return `Delete keys, ${other}, or drop the history: ${kv} compact ${revision}${more}`;
}

function isNearlyFull({ availableBytes, totalBytes }: NonNullable<MemberStatus["disk"]>): boolean {
  return availableBytes < DISK_AVAILABLE_MIN * totalBytes;
}

function diagnoseSpace(member: Answering, facts: StoreFacts): readonly Finding[] {
  const { name, sizeBytes, quotaBytes = Infinity, disk } = member;
  const findings: Finding[] = [];
  if (disk?.stalledMs) {
    const message = `The disk of ${name} has not finished a write in ${humanDuration(disk.stalledMs)}`;
    findings.push(
      problemFinding("disk", message, "Check the disk and the kernel's log on its machine"),
    );
  }
  if (member.alarms.includes("NOSPACE")) return findings;
  if (disk && isNearlyFull(disk)) {
    const message = `The disk of ${name} has ${humanBytes(disk.availableBytes)} of ${humanBytes(disk.totalBytes)} left`;
    findings.push(warningFinding("disk", message, FREE_DISK));
  }
  if (sizeBytes > QUOTA_USED_MAX * quotaBytes) {
    const message = `${name} uses ${Math.floor((100 * sizeBytes) / quotaBytes)}% of its quota. At 100% it refuses writes`;
    findings.push(warningFinding("quota", message, shrinkCure(member, facts)));
  }
  return findings;
}

function diagnoseCertificates(
  answering: readonly Answering[],
  facts: StoreFacts,
): readonly Finding[] {
  const withOwner = (name: string, certificates: readonly CertificateFacts[]) =>
    certificates.map(({ flag, expiresMs }) => ({
      file: `${flag} of ${name}`,
      leftMs: expiresMs - facts.nowMs,
    }));
  const all = [
    ...answering.flatMap(({ name, certificates }) => withOwner(name, certificates)),
    ...withOwner("this command", facts.certificates),
  ].toSorted((a, b) => a.leftMs - b.leftMs);
  const due = all.filter(({ leftMs }) => leftMs < CERTIFICATE_DAYS_MIN * DAY_MS);
  if (due.length === 0) {
    return all
      .slice(0, 1)
      .map(({ leftMs }) =>
        okFinding("certificates", `The first one expires in ${humanDuration(leftMs)}`),
      );
  }
  return due.map(({ file, leftMs }) => {
    const when =
      leftMs > 0 ? `expires in ${humanDuration(leftMs)}` : `expired ${humanDuration(-leftMs)} ago`;
    const finding = leftMs < URGENT_DAYS * DAY_MS ? problemFinding : warningFinding;
    return finding("certificates", `A certificate in ${file} ${when}`, RENEW);
  });
}

function diagnoseBackup(answering: readonly Answering[], { kv }: StoreFacts): Finding {
  if (!answering.some(({ isInspected }) => isInspected))
    return skippedFinding("backup", "This store tells of neither its backup nor its disks");
  // A member that is cut off knows only an older report.
  const [backup] = answering
    .flatMap((one) => one.backup ?? [])
    .toSorted((a, b) => a.ageMs - b.ageMs);
  if (!backup)
    return warningFinding(
      "backup",
      "No continuous backup has reported",
      `Start one, or read its log: ${kv} backup FOLDER or s3://BUCKET/PATH`,
    );
  const message = `The backup holds all up to ${humanDuration(backup.ageMs)} ago (revision ${backup.revision})`;
  if (backup.ageMs <= BACKUP_SECONDS_MAX * 1_000) return okFinding("backup", message);
  const fix = `Start sagong kv backup again, or read why it cannot write. If you ended it for good: ${kv} forget-backup`;
  return problemFinding("backup", message, fix);
}
