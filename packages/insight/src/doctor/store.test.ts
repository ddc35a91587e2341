import { expect, it } from "vitest";
import type { MemberFacts, MemberStatus, StoreFacts } from "./store-facts.ts";
import { diagnoseStore } from "./store.ts";

const DAY_MS = 86_400_000;

function member(
  name: string,
  { alarms = [], ...status }: Partial<MemberStatus & Pick<MemberFacts, "alarms">> = {},
): MemberFacts {
  const sizes = {
    sizeBytes: 10,
    quotaBytes: 100,
    disk: { availableBytes: 50, totalBytes: 100, stalledMs: 0 },
  };
  const healthy = {
    isCurrent: true,
    isInspected: true,
    certificates: [],
    backup: { revision: 7, ageMs: 0 },
  };
  return {
    id: `id-${name}`,
    name,
    endpoint: `http://${name}`,
    role: "follower",
    alarms,
    status: { product: "Sagong", version: "1", revision: 7, ...sizes, ...healthy, ...status },
  };
}

/** The findings that are not ok, for two healthy members and `third`. */
function complaints(third: MemberFacts, more: Partial<StoreFacts> = {}): string {
  const members = [member("a"), member("b"), third];
  return diagnoseStore({
    members,
    strays: [],
    clusterIds: ["1"],
    certificates: [],
    kv: "kv",
    nowMs: 0,
    ...more,
  })
    .filter(({ level }) => level !== "ok")
    .map((one) => `${one.level}: ${one.message} -> ${"fix" in one ? one.fix : ""}`)
    .join("\n");
}

const expiring = (days: number): Partial<MemberStatus> => ({
  certificates: [{ flag: "--cert-file", expiresMs: days * DAY_MS }],
});

it.each<[string, MemberFacts, RegExp]>([
  ["a healthy member", member("c", expiring(15)), /^$/],
  ["an old report at one member", member("c", { backup: { revision: 1, ageMs: DAY_MS } }), /^$/],
  [
    "a member that is cut off",
    member("c", { isCurrent: false }),
    /loss of one.*\nproblem: c runs, but/,
  ],
  [
    "a learner",
    { ...member("c", { isCurrent: false }), role: "learner" },
    /warning: c is a learner.*promote id-c$/,
  ],
  [
    "a member that never started",
    { ...member(""), status: undefined },
    /problem: id- was added.*remove id-$/,
  ],
  ["a certificate with ten days", member("c", expiring(10)), /^warning: .* of c expires in 10d/],
  ["an expired certificate", member("c", expiring(-9)), /^problem: .* of c expired 9d ago/],
  [
    "a full heap",
    member("c", { alarms: ["NOSPACE"], shortage: "heap" }),
    /^problem: .*heap -> Revoke leases/,
  ],
  [
    "an alarm without a shortage",
    member("c", { alarms: ["NOSPACE"], shortage: "other-files" }),
    /has room -> kv alarm disarm$/,
  ],
  [
    "a full disk under a nearly full quota",
    member("c", {
      alarms: ["NOSPACE"],
      shortage: "quota",
      disk: { availableBytes: 0, totalBytes: 100, stalledMs: 0 },
    }),
    /Its disk is full/,
  ],
  ["damaged data", member("c", { alarms: ["CORRUPT"] }), /^problem: c has the alarm CORRUPT/],
])("diagnoseStore() judges %s", (_, third, expected) => {
  expect(complaints(third)).toMatch(expected);
});

it("diagnoseStore() does not mix the members of two stores", () => {
  expect(complaints(member("c"), { clusterIds: ["1", "2"] })).toMatch(
    /^problem: .*different stores: 1, 2/,
  );
});
