import { ApiError } from "@sagong/api";
import type { ApiCalls } from "@sagong/client/objects";
import { expect, it } from "vitest";
import { AnswerMask } from "./answer-mask.js";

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
