import { expect, it } from "vitest";
import { documentTypeAt } from "./document-type.ts";

it("documentTypeAt() reads only the document around the position", () => {
  const text =
    "apiVersion: v1\nkind: Service\n---\nspec: {}\napiVersion: apps/v1\nkind: Deployment\n---\n";
  expect([3, text.indexOf("spec"), text.length].map((at) => documentTypeAt(text, at))).toEqual([
    { group: "", kind: "Service" },
    { group: "apps", kind: "Deployment" },
    { group: "", kind: "" },
  ]);
});
