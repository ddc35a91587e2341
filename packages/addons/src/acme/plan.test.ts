import type { Secret } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { issuedAnnotations } from "../annotations/index.ts";
import { markIssued, type PastOrder, pruneHistory } from "./order-limits.ts";
import { type Attempt, type CertificateFacts, planCertificate } from "./plan.ts";
import type { WantedCertificate } from "./wanted-certificates.ts";

const MINUTE_MS = 60_000;
const DAY_MS = 1_440 * MINUTE_MS;
const server = "https://authority.test/dir";
const WANTED: WantedCertificate = {
  namespace: "shop",
  secretName: "tls",
  hosts: ["a.shop.test"],
  refusals: [],
  objects: [],
  retry: "",
};
const NOTHING = { secret: undefined, attempt: undefined, history: [], server, nowMs: 0 };

function issuedSecret(chain = "YQ=="): Secret {
  const issued = { server, hosts: WANTED.hosts, renewAtMs: DAY_MS, notAfterMs: 2 * DAY_MS };
  const annotations = issuedAnnotations(issued, "YQ==");
  return { metadata: { annotations }, data: { "tls.crt": chain } };
}

/** Asks once a minute for `minutes`, and returns the minutes at which orders began. */
function orderMinutes(
  minutes: number,
  wantedAt: (minute: number) => Partial<WantedCertificate>,
  succeeds = false,
): readonly number[] {
  const found: number[] = [];
  let history: readonly PastOrder[] = [];
  let attempt: Attempt | undefined;
  for (let minute = 0; minute < minutes; minute++) {
    const [nowMs, wanted] = [minute * MINUTE_MS, { ...WANTED, ...wantedAt(minute) }];
    history = pruneHistory(history, nowMs);
    const step = planCertificate(wanted, { ...NOTHING, attempt, history, nowMs });
    if (step.type !== "order") continue;
    found.push(minute);
    history = [...history, step.entry];
    if (succeeds) history = markIssued(history, wanted, nowMs);
    attempt = succeeds ? undefined : step.attempt;
  }
  return found;
}

describe("planCertificate()", () => {
  it.each<[string, string, Partial<CertificateFacts>, Partial<WantedCertificate>]>([
    ["keep", "a fresh certificate", {}, {}],
    ["order", "a certificate that is due", { nowMs: DAY_MS }, {}],
    ["order", "another server", { server: "https://other.test" }, {}],
    ["order", "a new host", {}, { hosts: ["a.shop.test", "b.shop.test"] }],
    ["leave", "a replaced certificate", { secret: issuedSecret("Yg=="), nowMs: DAY_MS }, {}],
    ["leave", "a user's secret", { secret: { metadata: {} } }, {}],
  ])("plans %s for %s", (type, _title, facts, wanted) => {
    const all = { ...NOTHING, secret: issuedSecret(), ...facts };
    expect(planCertificate({ ...WANTED, ...wanted }, all).type).toBe(type);
  });

  it("backs off to one order a day", () => {
    expect(orderMinutes(3_700, () => ({}))).toEqual([0, 2, 8, 26, 80, 242, 728, 2_168, 3_608]);
  });

  it("allows four failures per host and hour, however often the request changes", () => {
    const changing = (minute: number) => ({ hosts: ["a.shop.test", `${minute}.shop.test`] });
    expect(orderMinutes(62, changing)).toEqual([0, 1, 2, 3, 60, 61]);
  });

  it("allows four certificates per week for a secret that is deleted again and again", () => {
    expect(orderMinutes(10_081, () => ({}), true)).toEqual([0, 1, 2, 3, 10_080]);
  });

  it("limits the orders of a domain and of a namespace", () => {
    expect(orderMinutes(100, (i) => ({ hosts: [`${i}.shop.test`] }), true)).toHaveLength(40);
    expect(orderMinutes(100, (i) => ({ hosts: [`shop${i}.test`] }))).toHaveLength(50);
  });

  it("obeys Retry-After even if the user asks for a retry", () => {
    const attempt = { input: 0, server, tries: 1, startedMs: 0, retryAtMs: 0, limitedUntilMs: 9 };
    const step = planCertificate({ ...WANTED, retry: "now" }, { ...NOTHING, attempt });
    expect(step).toMatchObject({ type: "wait", untilMs: 9 });
  });
});
