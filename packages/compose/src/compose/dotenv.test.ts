import { describe, expect, it } from "vitest";
import { parseDotenv } from "./dotenv.ts";

const parse = (text: string) => parseDotenv(text, { source: ".env", around: { HOME: "/root" } });

describe("parseDotenv()", () => {
  it("parses common .env syntax, with any line endings", () => {
    const text = [
      "# comment",
      "",
      "A=1",
      "export B = two words  # comment",
      "C='$HOME # \\n'",
      'D="a\\nb \\"c\\" $HOME \\$HOME"',
      'E="two',
      'lines"',
      "F=$A-${NONE:-x}",
      "G=a#b",
      "H=",
      "I",
      "J: yes",
      'K={"a": "b"}',
      String.raw`L='Let\'s go' # comment`,
      String.raw`M='C:\dir\'`,
    ];
    const found = {
      A: "1",
      B: "two words",
      C: "$HOME # \\n",
      D: 'a\nb "c" /root $HOME',
      E: "two\nlines",
      F: "1-x",
      G: "a#b",
      H: "",
      J: "yes",
      K: '{"a": "b"}',
      L: "Let's go",
      M: String.raw`C:\dir` + "\\",
    };
    expect(parse(text.join("\n"))).toEqual(found);
    expect(parse(text.join("\r\n"))).toEqual({ ...found, E: "two\r\nlines" });
  });

  it("refuses undecodable bytes in a quoted line that looks like a comment", () => {
    expect(parse("# Gr\uFFFDn\nA=1")).toEqual({ A: "1" });
    expect(() => parse('A="a\n# Gr\uFFFDn"')).toThrow(".env: line 1 has a value that is not UTF-8");
  });

  it("treats # as a comment only if it follows a value and a space, as Compose does", () => {
    expect(parse("A=#a1\nB= # b\nC=c\t#d\nD=d #e")).toEqual({
      A: "#a1",
      B: "# b",
      C: "c\t#d",
      D: "d",
    });
  });

  it("parses Compose's escape sequences, and a second entry on the line after a quoted value", () => {
    expect(parse(String.raw`A="\a\0101\q" B=2`)).toEqual({ A: "\u0007A\\q", B: "2" });
  });

  it.each([
    ["=====", "has a value without a name"],
    ['A="x" y z', "has text after the closing quote"],
    ['A="open', "has an unclosed quote"],
    ["A/B=1", "has a name that Compose refuses"],
    ["DB_PASSWORD=pa$word", "has a $ in a secret, so the word after it is replaced"],
    ["DB_PASSWORD=$VAULT", "uses the variable VAULT, which is not set"],
    ["A=pa$word", "uses the variable word, which is not set"],
  ])("warns of the line %s", (line, warning) => {
    const found: string[] = [];
    const onWarning = (place: string, text: string) => found.push(`${place} ${text}`);
    parseDotenv(`\n${line}\n`, { source: ".env", around: {}, onWarning });
    expect(found).toEqual([expect.stringContaining(`.env: line 2 ${warning}`)]);
  });

  it("keeps a variable's value if its name is repeated without a value", () => {
    expect(parse("A=1\nA\n")).toEqual({ A: "1" });
  });

  it.each(["$V$V", '"${V:-x}${V:?}"', "${V:+$V$V}"])(
    "rejects values that grow exponentially through %s",
    (value) => {
      const lines = ["V=ab", ...Array.from({ length: 40 }, () => `V=${value}`)];
      expect(() => parse(lines.join("\n"))).toThrow(
        ".env: line 23 uses the variable V, which exceeds the limit: variables may insert at most 8388608 characters into one file",
      );
    },
  );

  it("counts substituted characters across all lines", () => {
    const copies = Array.from({ length: 9 }, (_, at) => `COPY${at}=$V`);
    const text = [`V=${"a".repeat(1024 * 1024)}`, ...copies].join("\n");
    expect(() => parse(text)).toThrow(".env: line 10 uses the variable V, which exceeds the limit");
  });

  it("counts the lines of a multi-line value", () => {
    expect(() => parse('A="1\n2"\n# comment\na b')).toThrow(".env: line 4 ");
  });

  it("reports the number of an invalid line", () => {
    expect(() => parse("A=1\n\na b\n")).toThrow(".env: line 3 is not of the form NAME=value");
    expect(() => parse("two words\n")).toThrow(".env: line 1 ");
  });
});
