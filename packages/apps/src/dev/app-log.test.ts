import { escapedOutput } from "@sagong/base/terminal";
import { expect, it } from "vitest";
import { AppLog } from "./app-log.ts";

it("AppLog colours lines by service in a terminal, unless NO_COLOR is set", () => {
  const printed = (isTerminal: boolean, env: Readonly<Record<string, string>>): string => {
    let text = "";
    const log = new AppLog({ isTerminal, env, out: (more) => (text += more) });
    log.add(["web", "worker"]);
    log.show("web", "hello");
    return text;
  };
  expect(printed(true, {})).toBe("\u001b[36mweb    |\u001b[0m hello\n");
  expect(printed(true, { NO_COLOR: "1" })).toBe("web    | hello\n");
  expect(printed(false, {})).toBe("web    | hello\n");
});

it.each([true, false])(
  "AppLog keeps colour codes, and escapes other control codes (terminal: %s)",
  (isTerminal) => {
    let text = "";
    const { text: out } = escapedOutput({ isTerminal, write: (more) => (text += String(more)) });
    new AppLog({ isTerminal, env: { NO_COLOR: "1" }, out }).show(
      "web",
      "\u001b[31ma\rdb | \u001b[2J",
    );
    expect(text).toBe("web | \u001b[31ma\\rdb | \\u001b[2J\u001b[0m\n");
  },
);
