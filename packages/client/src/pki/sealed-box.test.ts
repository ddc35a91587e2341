import { expect, it } from "vitest";
import { createBoxRecipient, sealBox } from "./sealed-box.ts";

it("only the recipient can open a sealed message", () => {
  const [reader, other] = [createBoxRecipient(), createBoxRecipient()];
  const letter = sealBox("the authority's key", reader.publicKey);
  expect(reader.open(letter)).toBe("the authority's key");
  expect(() => other.open(letter)).toThrow("authenticate");
  expect(JSON.stringify(letter)).not.toContain(Buffer.from("authority").toString("base64"));
});

it("rejects a message that was modified in transit", () => {
  const reader = createBoxRecipient();
  const letter = sealBox("the authority's key", reader.publicKey);
  const content = Buffer.from(letter.content, "base64");
  content[0] = (content[0] ?? 0) ^ 1;
  expect(() => reader.open({ ...letter, content: content.toString("base64") })).toThrow(
    "authenticate",
  );
});
