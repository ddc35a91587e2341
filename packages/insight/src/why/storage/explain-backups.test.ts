import { withBackupConditions, type BackupState } from "@sagong/addons/annotations";
import { expect, it } from "vitest";
import type { Answer } from "../answer.ts";
import { Facts } from "../facts.ts";
import type { Reply } from "../questions.ts";
import { explainClaim } from "./explain-claim.ts";

const HOUR_MS = 3_600_000;
const SAVED = {
  reason: "Saved",
  detail: "",
  savedAtMs: 6 * HOUR_MS,
  dueAtMs: 9 * HOUR_MS,
} as const;

function explainAt(hour: number, state: BackupState, secret = "keys"): Answer {
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
  const pod = {
    metadata: { annotations: { "sagong.dev/backup": secret } },
    spec: { containers: [], volumes },
  };
  const replies = new Map<string, Reply>([["pods in shop", { kind: "objects", items: [pod] }]]);
  return explainClaim(new Facts(replies, { nowMs: hour * HOUR_MS }), {
    metadata: { namespace: "shop", name: "data", uid: "1", resourceVersion: "1" },
    spec: { volumeName: "pvc-1" },
    status: { phase: "Bound", conditions: withBackupConditions(state) },
  });
}

it("explainClaim() gives the age of the last backup", () => {
  const text = "is bound to volume pvc-1; its last backup was made 4h ago";
  expect(explainAt(10, SAVED)).toMatchObject({ isWell: true, text });
});

it("explainClaim() reports an overdue backup, unless no pod asks for backups", () => {
  const text = "has a backup that was due 11h ago; its last backup was made 14h ago";
  expect(explainAt(20, SAVED)).toMatchObject({ isWell: false, text });
  expect(explainAt(20, SAVED, "")).toMatchObject({ isWell: true });
});

it("explainClaim() gives the reason of a failed backup", () => {
  expect(explainAt(1, { reason: "BackupFailed", detail: "wrong password" })).toMatchObject({
    isWell: false,
    text: "has a failed backup; it has no backup yet",
    evidence: ["wrong password"],
    help: ["remove the cause, then: sagong backup now data -n shop"],
  });
});
