import { expect, it } from "vitest";
import { parseCopyFromImage, parseVolumeOwners, volumeOwnersText } from "./volume-annotations.ts";

it("splits mount paths only at a comma before a slash", () => {
  expect(parseCopyFromImage("/a,b, /c")).toEqual(["/a,b", "/c"]);
  expect(() => parseCopyFromImage("data")).toThrow('"data" is invalid, expected mount paths');
});

it("parses formatted owners back, and rejects user names and oversized IDs", () => {
  expect(volumeOwnersText(parseVolumeOwners("a=1:2, b-2=0:3"))).toBe("a=1:2,b-2=0:3");
  for (const text of ["a=web:2", "a=1", "a=4294967295:0"])
    expect(() => parseVolumeOwners(text)).toThrow(`"${text}" is invalid, expected VOLUME=UID:GID`);
});
