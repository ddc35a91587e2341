import { EXEC_AS, RESTART_POLICY } from "@sagong/api/extensions";
import { expect, it } from "vitest";
import { splitExecUser } from "./split-exec-user.ts";

const WORDS = [`${EXEC_AS}root`, "id"];
const metadata = { annotations: { [RESTART_POLICY]: "no" } };

it("splitExecUser() allows another user only in a Compose service", () => {
  expect(splitExecUser(WORDS, { metadata }, undefined)).toEqual({ user: "root", command: ["id"] });
  expect(() => splitExecUser(WORDS, { metadata: {} }, undefined)).toThrow("Compose service");
});

it.each([{ runAsNonRoot: true }, { runAsUser: 5 }, { runAsGroup: 5 }])(
  "splitExecUser() does not override %j",
  (securityContext) => {
    const pod = { metadata, spec: { containers: [], securityContext } };
    expect(() => splitExecUser(WORDS, pod, undefined)).toThrow("cannot override");
    expect(() => splitExecUser(WORDS, { metadata }, { name: "a", securityContext })).toThrow(
      "cannot override",
    );
  },
);
