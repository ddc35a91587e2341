import { gzipSync } from "node:zlib";
import { ApiError } from "@sagong/api";
import { RELEASE } from "@sagong/api/extensions";
import type { ApiCalls } from "@sagong/client/objects";
import { expect, it } from "vitest";
import { AnswerMask } from "./answer-mask.ts";

const secret = (stringData: Record<string, string>) => ({
  kind: "Secret",
  metadata: { name: "a" },
  stringData,
});
const show = (mask: AnswerMask, answer: object): string =>
  JSON.stringify(mask.hideInAnswer(answer)).replaceAll(/hidden-\d+\*\*\*/g, "");

it("AnswerMask masks a value in any field and key, and keeps names and ordinary words", () => {
  const mask = new AnswerMask();
  mask.add(secret({ a: "canary-12345", user: "postgres", host: "main-db", password: "spec" }));
  mask.noteResponse({ items: [{ metadata: { name: "main-db-0" } }] });
  const spec = {
    "canary-12345": ["a canary-12345", "…ry-12345 b", "postgres", "main-db-0", "spec"],
  };
  expect(show(mask, { spec })).toBe(
    '{"spec":{"***":["a ***","…*** b","postgres","main-db-0","***"]}}',
  );
});

it("AnswerMask masks the password of a pod's configuration file in its log", () => {
  const mask = new AnswerMask();
  const configMap = {
    kind: "ConfigMap",
    metadata: {},
    data: { a: 'port = 1\npassword = "canary"' },
  };
  mask.add(configMap);
  expect(show(mask, { untrustedLogLines: ["refused canary"] })).toContain('"refused ***"');
});

it.each([
  ["a", "secrets outside the namespace a may not", "***"],
  ["b", "secrets may not", "canary-12345"],
])("AnswerMask warns a user of the namespace %s", async (allowed, warning, shown) => {
  const warnings: string[] = [];
  const calls = {
    warn: (text: string) => warnings.push(text),
    list: async (_resource: unknown, { namespace }: { readonly namespace?: string }) => {
      if (namespace !== allowed) throw new ApiError("Forbidden", "forbidden");
      return { items: [secret({ a: "canary-12345" })] };
    },
  };
  const mask = new AnswerMask();
  await mask.readSecrets(calls as unknown as ApiCalls, "a");
  expect(warnings).toEqual([expect.stringContaining(warning)]);
  expect(show(mask, { a: "canary-12345" })).toBe(`{"a":"${shown}"}`);
});

const TIME = "2026-01-04T02:49:47Z";
const COMMIT = "0123456789ab";
const record = (content: Buffer) => {
  const summary = {
    number: 1,
    project: "a",
    state: "failed",
    author: "ann",
    commit: COMMIT,
    startedAt: TIME,
  };
  const data = { summary: btoa(JSON.stringify(summary)), content: content.toString("base64") };
  return { kind: "Secret", metadata: { name: "sagong.release.1" }, type: RELEASE, data };
};

async function maskOfCluster(...items: readonly object[]): Promise<AnswerMask> {
  const mask = new AnswerMask();
  await mask.readSecrets({ list: async () => ({ items }) } as unknown as ApiCalls, "a");
  return mask;
}

it("AnswerMask masks only the Secrets in the record of a release", async () => {
  const objects = [
    secret({ a: "canary-12345" }),
    { kind: "Service", metadata: { name: "web-12345678" } },
  ];
  const mask = await maskOfCluster(record(gzipSync(JSON.stringify({ objects }))));
  const shown = [TIME, COMMIT, "web-12345678"];
  expect(show(mask, [...shown, "canary-12345"])).toBe(JSON.stringify([...shown, "***"]));
});

it("AnswerMask treats a damaged record as an ordinary Secret", async () => {
  const mask = await maskOfCluster(record(Buffer.from("canary-12345")));
  expect(show(mask, [TIME, "canary-12345"])).toBe(JSON.stringify([TIME, "***"]));
});

it("AnswerMask keeps a time that shares its hour with a time in a Secret", async () => {
  const mask = await maskOfCluster(
    secret({ a: '{"until":"2026-01-04T02:00:00Z","a":"canary-12345"}' }),
  );
  expect(show(mask, [TIME, "canary-12345"])).toBe(JSON.stringify([TIME, "***"]));
});

it.each([
  ['echo "connecting as notes/$$DB_PASSWORD"; run canary-12345', "connecting"],
  ['echo "connecting with ${TOKEN}" canary-12345', "connecting"],
  ["run $DB_PASSWORD --password connecting canary-12345", "***"],
  ['test "$DB_PASSWORD" = connecting canary-12345', "***"],
  ['echo connecting canary-12345 > "$PASSWORD_FILE"', "***"],
])(
  "AnswerMask masks a plain word of the script %s only if it may be a password",
  (script, word) => {
    const mask = new AnswerMask();
    const pod = { metadata: {}, spec: { containers: [{ args: ["sh", "-c", script] }] } };
    mask.add(pod);
    expect(show(mask, { untrustedLogLines: ["connecting", "canary-12345"] })).toBe(
      `{"untrustedLogLines":["${word}","***"]}`,
    );
  },
);

it.each([
  ["r.test refuses access to shop:1 without credentials, or does not have it: denied", true],
  ["r.test gave no token without credentials: status 401", true],
  ["r.test refuses access to shop:1 for user ann: wrong password", false],
])("AnswerMask keeps the node's message: %s", async (message, isStrict) => {
  const containerStatuses = [
    {
      state: { waiting: { message } },
      lastState: { terminated: { message: "token canary-12345" } },
    },
  ];
  const spec = { restartPolicy: "Always", containers: [] };
  const answer = { about: "pod/web", isWell: false, text: "", evidence: [message, "canary-12345"] };
  const mask = new AnswerMask();
  mask.noteResponse({ metadata: { name: "web" }, spec, status: { containerStatuses } });
  await mask.readForPodsIn(answer, {} as ApiCalls);
  expect(mask.hideInExplanation(answer, isStrict).evidence).toEqual([message, "***"]);
});
