/** A server has one thread, so an expression that backtracks over a client's text stops all clients. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { parseAst } from "rolldown/parseAst";
import { Visitor } from "rolldown/utils";
import { analyse } from "scslre";
import { expect, it } from "vitest";

const packages = new URL("../packages/", import.meta.url);
const READS_REQUESTS = /^(?:api|apiserver|kv|network|rpc)\//;
/** The files whose slow expressions get no long text from a client. */
const HARMLESS = {
  "api/src/cel/standard/times.ts": "nine digits",
  "addons/src/annotations/backup/backup-settings.ts": "the administrator's settings",
  "api/src/extensions/pod-check.ts": "our own messages",
  "api/src/kinds/networking/foreign-annotations.ts": "a validated key",
  "apiserver/src/authentication/oidc/check-configuration.ts": "a configuration file",
  "apiserver/src/storage/encryption/encryption-configuration.ts": "a configuration file",
  "kv/src/config/flags/clustering.ts": "flags",
  "network/src/dns/is-stranger.ts": "a socket's address",
  "network/src/ingress/routes/expression-match.ts": "a limited length",
  "network/src/ingress/routes/protect-route.ts": "a socket's address",
};

const slow = execFileSync("git", ["ls-files", "*/src/*.ts", ":!*.test.ts", ":!*/testing/*"], {
  cwd: packages,
  encoding: "utf8",
})
  .trim()
  .split("\n")
  .flatMap(findSlowExpressions);

it("has no regular expression that takes exponential time", () => {
  expect(slow.filter(({ isExponential }) => isExponential)).toEqual([]);
});

it("has no regular expression that takes quadratic time on a request", () => {
  expect(slow.filter(({ file }) => READS_REQUESTS.test(file) && !(file in HARMLESS))).toEqual([]);
});

it("finds a slow expression in each file that is excused", () => {
  expect(slow.map(({ file }) => file)).toEqual(expect.arrayContaining(Object.keys(HARMLESS)));
});

function findSlowExpressions(file: string) {
  const text = readFileSync(new URL(file, packages), "utf8");
  // Parsing is slow, and most files have no slash that could start an expression with a repetition.
  if (!/[\s([{!.]\/(?![/*]).*[*+{].*\//.test(text)) return [];
  const expressions: RegExp[] = [];
  new Visitor({
    Literal: ({ value }) => {
      if (value instanceof RegExp) expressions.push(value);
    },
  }).visit(parseAst(text, { lang: "ts" }));
  return expressions.flatMap((expression) =>
    analyse(expression).reports.map(({ exponential }) => ({
      file,
      expression,
      isExponential: exponential,
    })),
  );
}
