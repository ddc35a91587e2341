import { describe, expect, it } from "vitest";
import { splitCommand } from "./split-command.ts";

describe("splitCommand", () => {
  it.each([
    ["/bin/web  --port 80 ", ["/bin/web", "--port", "80"]],
    [`nginx -g "daemon off;"`, ["nginx", "-g", "daemon off;"]],
    [`sh -c 'echo "$1" \\n' --name="a b"c ''`, ["sh", "-c", 'echo "$1" \\n', "--name=a bc", ""]],
    [String.raw`a\ b "\"\\\n" \'`, ["a b", String.raw`"\\n`, "'"]],
    ["", []],
  ])("splitCommand() splits %s as a shell does", (text, words) => {
    expect(splitCommand(text)).toEqual(words);
  });

  it.each([`echo "a`, "echo it's", "a\\"])("splitCommand() returns no words for %s", (text) => {
    expect(splitCommand(text)).toBeUndefined();
  });
});
