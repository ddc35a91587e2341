import { expect, it } from "vitest";
import { problemAnswer } from "../why/answer.ts";
import { messageOf } from "./message.ts";

function quote(
  log: string,
  secret = "",
  help: readonly string[] = [],
): { text: string; content: string } {
  const answer = problemAnswer("pod/web", "crashes", { evidence: [log], help });
  const secrets = [{ metadata: {}, data: { value: btoa(secret) } }];
  return JSON.parse(messageOf({ kind: "release-failed", name: "1", answer }, "shop", secrets));
}

it.each([
  ["a value", "pa ss", "pa ss"],
  ["the password of a URL", "postgres://me:s3/cr@db/shop", "s3/cr"],
  ["the value of a flag", "--key=s3cr", "s3cr"],
  ["one line", "first\ns3cr\n", "s3cr"],
  ["a cut value", "0123456789abcdefghij", "0123456789abcd"],
  ["a value with markup", "<@`a", "<@`a"],
])("messageOf() hides %s", (_, secret, logged) => {
  expect(quote(`got ${logged}.`, secret).text).toContain("| got ***.");
});

it.each([
  [
    "deploy",
    "if it is lost: sagong deploy --replace b USER@HOST",
    "sagong deploy --replace b USER@HOST",
  ],
  ["postgres", "kubectl logs pod/postgres-0, as postgres", "kubectl logs pod/postgres-0, as ***"],
  ["s3cr", "kubectl set env pod/a KEY=s3cr", "kubectl set env pod/a KEY=***"],
])("messageOf() keeps the words of a command although a secret is %s", (secret, help, shown) => {
  const { text } = quote(`x\nWhat helps:\nsagong ${secret}`, secret, [help]);
  expect(text).toContain(shown);
  expect(text).toContain("| sagong ***");
});

it("messageOf() keeps logs in a code block, without mentions", () => {
  const message = quote("``` <!channel> <@U1> @here root@a");
  expect(message.text).toContain("''' ‹!channel> ‹@\u200bU1> @\u200bhere root@a\n```");
  expect(message).toMatchObject({ content: message.text, allowed_mentions: { parse: [] } });
});

it("messageOf() stays within Discord's limit", () => {
  expect(quote("@".repeat(9_000)).content.length).toBeLessThan(2_000 - 63);
});
