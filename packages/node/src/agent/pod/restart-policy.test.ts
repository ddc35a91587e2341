import type { Container, Pod } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { shouldRestart } from "./restart-policy.ts";

const pod = (restartPolicy: string): Pod => ({
  metadata: {},
  spec: { restartPolicy, containers: [] },
});
const restart = (operator: string, ...values: number[]) => ({
  action: "Restart",
  exitCodes: { operator, values },
});

describe("shouldRestart()", () => {
  it.each<[string, Partial<Container>, string, readonly number[]]>([
    ["follows the pod's policy", {}, "OnFailure", [1, 2]],
    ["follows its own policy first", { restartPolicy: "Never" }, "Always", []],
    [
      "can be a main container that always restarts",
      { restartPolicy: "Always" },
      "Never",
      [0, 1, 2],
    ],
    [
      "follows its rules before its policy",
      { restartPolicy: "Never", restartPolicyRules: [restart("In", 2)] },
      "Always",
      [2],
    ],
    [
      "supports rules that exclude exit codes",
      { restartPolicy: "Never", restartPolicyRules: [restart("NotIn", 0, 2)] },
      "Never",
      [1],
    ],
  ])("a container %s", (_what, container, policy, restarted) => {
    const codes = [0, 1, 2].filter((code) =>
      shouldRestart(pod(policy), { name: "c", ...container }, code),
    );
    expect(codes).toEqual(restarted);
  });
});
