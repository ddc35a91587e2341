import { NODE_ADD_ONS } from "@sagong/addons/node";
import { expect, it } from "vitest";
import { splitExecUser } from "../../../node/src/agent/server/streams/split-exec-user.ts";
import { EXEC_AS, RESTART_POLICY } from "../annotations/index.ts";

const { podRules } = NODE_ADD_ONS;
const WORDS = [`${EXEC_AS}root`, "id"];
const metadata = { annotations: { [RESTART_POLICY]: "no" } };

it("splitExecUser() allows another user only in a Compose service", () => {
  expect(splitExecUser(WORDS, { metadata }, undefined, podRules)).toEqual({
    user: "root",
    command: ["id"],
  });
  expect(() => splitExecUser(WORDS, { metadata: {} }, undefined, podRules)).toThrow(
    "Compose service",
  );
});

it.each([{ runAsNonRoot: true }, { runAsUser: 5 }, { runAsGroup: 5 }])(
  "splitExecUser() does not override %j",
  (securityContext) => {
    const pod = { metadata, spec: { containers: [], securityContext } };
    expect(() => splitExecUser(WORDS, pod, undefined, podRules)).toThrow("cannot override");
    expect(() =>
      splitExecUser(WORDS, { metadata }, { name: "a", securityContext }, podRules),
    ).toThrow("cannot override");
  },
);
