import type { Command } from "@sagong/base/terminal";
import { typeCommand } from "@sagong/base/testing";
import { expect, it } from "vitest";
import { createProgram, parseArguments } from "../command-line.ts";
import { addAuthenticationFlags, authenticationOf } from "./authentication-flags.ts";

/** Parses the flags without starting a server. */
const readFlags: Command = async (args, io) => {
  const program = addAuthenticationFlags(createProgram("flags", io));
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  io.out(JSON.stringify(authenticationOf(program)));
  return 0;
};

it.each([
  [["--anonymous-auth=maybe"], "Expected true or false."],
  [["--oidc-client-id=x"], "oidc-issuer-url and oidc-client-id must be specified together"],
  [
    ["--authentication-config=x", "--oidc-client-id=x"],
    "authentication-config file and oidc-* flags are mutually exclusive",
  ],
  [["--oidc-signing-algs=none"], 'oidc: unsupported signing alg: "none"'],
  [
    ["--oidc-issuer-url=https://a", "--oidc-client-id=b", "--oidc-required-claim=a"],
    "malformed pair, expect string=string: a",
  ],
  [["--service-account-issuer=a", "--service-account-issuer=a"], '"a" is already specified'],
  [["--service-account-issuer=http://["], "contained a ':' but was not a valid URL"],
  [["--service-account-max-token-expiration=5m"], "must be between 1 hour and 2^32 seconds"],
  [["--service-account-jwks-uri=http://a"], "service-account-jwks-uri requires https scheme"],
  [["--requestheader-username-headers=a,,b"], "Expected names of headers, none of them empty."],
  [["--authentication-token-webhook-config-file=/nowhere"], "/nowhere"],
  [["--authentication-token-webhook-version=v2"], 'webhook version "v2", supported versions are'],
])("rejects the flags %j", async (args, sentence) => {
  const answer = typeCommand(readFlags, args).then(({ err }) => err, String);
  expect(await answer).toContain(sentence);
});

it("authenticationOf() builds an OIDC provider from flags, with prefixed user names", async () => {
  const args = [
    "--oidc-issuer-url=https://a",
    "--oidc-client-id=b",
    "--oidc-required-claim=hd=c=d",
  ];
  const { out } = await typeCommand(readFlags, [...args, "--oidc-groups-claim=g"]);
  expect(JSON.parse(out)).toMatchObject({
    jwt: [
      {
        algorithms: ["RS256"],
        rules: {
          issuer: { url: "https://a", audiences: ["b"] },
          claimMappings: {
            username: { claim: "sub", prefix: "https://a#" },
            groups: { claim: "g", prefix: "" },
          },
          claimValidationRules: [{ claim: "hd", requiredValue: "c=d" }],
        },
      },
    ],
  });
});
