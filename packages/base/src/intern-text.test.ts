import { expect, it } from "vitest";
import { internText } from "./intern-text.ts";

it.each(["", "web", "__proto__", "7", "007", "-0", "4294967294", "\ud800"])(
  "internText(%j) returns equal text",
  (text) => {
    expect(internText(text)).toBe(text);
  },
);
