import { createSecretMask } from "@sagong/insight/text";
import { expect, it } from "vitest";
import { maskEvidence } from "./mask-evidence.js";

it("hides secrets in the log lines of causes, and keeps the advice as it is", () => {
  const answer = (line: string) => {
    const own = { about: "pod/notes", isWell: false, text: "fails", help: ["use -n notes"] };
    return { ...own, causes: [{ ...own, evidence: [line] }] };
  };
  const mask = createSecretMask(["notes", "zebra91"]);
  expect(maskEvidence(answer("login notes/zebra91"), mask)).toEqual(answer("login ***/***"));
});
