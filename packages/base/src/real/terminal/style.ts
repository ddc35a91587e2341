/**
 * Styles of text, named by meaning. A style adds marks, not escape sequences, so styled text is
 * escaped like any other. The output then turns the marks into colours. A mark contains a random
 * key that is never printed, so text from outside this process cannot contain one.
 */

/** Select Graphic Rendition parameters. The terminal's theme decides the exact colours. */
const PARAMETERS = { good: 32, bad: 31, warn: 33, dim: 2, strong: 1, command: 36 } as const;

export type StyleName = keyof typeof PARAMETERS;
export type Style = Readonly<Record<StyleName, (text: string) => string>>;

/** Marks consist of characters of Unicode's private use area, which escaping leaves alone. */
const PRIVATE_START = 0xe000;
/** Created with the first mark, because loading `crypto` delays a short command. */
let key: string | undefined;
const RESET = "\u001b[0m";

/** Changes no text. */
export const PLAIN: Style = createStyle(() => (text) => text);

export const COLOURED: Style = createStyle(
  (parameter) => (text) => (text === "" ? "" : `${markOf(parameter)}${text}${markOf(0)}`),
);

/** The style for `io.out`. */
export function styleOf(io: { readonly style?: Style | undefined }): Style {
  return io.style ?? PLAIN;
}

/** The style for `io.err`. */
export function errStyleOf(io: { readonly errStyle?: Style | undefined }): Style {
  return io.errStyle ?? PLAIN;
}

/** Whether a stream gets colours. See no-color.org and force-color.org. */
export function wantsColour(
  isTerminal: boolean,
  env: Readonly<Record<string, string | undefined>>,
): boolean {
  const { NO_COLOR = "", FORCE_COLOR = "", TERM } = env;
  if (NO_COLOR !== "") return false;
  if (FORCE_COLOR !== "") return !["0", "false"].includes(FORCE_COLOR);
  return isTerminal && TERM !== "dumb";
}

export function withoutStyles(text: string): string {
  return hasMarks(text) ? text.replace(markPattern(), "") : text;
}

/** Length in code points, without marks. */
export function visibleLength(text: string): number {
  let length = 0;
  for (const _ of withoutStyles(text)) length++;
  return length;
}

/** `padEnd` for text that may have styles. */
export function padVisible(text: string, width: number): string {
  return text + " ".repeat(Math.max(0, width - withoutStyles(text).length));
}

/** Turns marks into escape sequences. Styles nest, and none lasts beyond the end of `text`. */
export function renderStyles(text: string): string {
  if (!hasMarks(text)) return text;
  const open: string[] = [];
  const rendered = text.replace(markPattern(), (mark, code: string) => {
    if (mark === markOf(0)) {
      open.pop();
      return RESET + open.join("");
    }
    const sequence = `\u001b[${code.charCodeAt(0) - PRIVATE_START}m`;
    open.push(sequence);
    return sequence;
  });
  return open.length > 0 ? rendered + RESET : rendered;
}

function markOf(parameter: number): string {
  key ??= String.fromCharCode(
    ...crypto.getRandomValues(new Uint16Array(6)).map((value) => PRIVATE_START + (value % 0x1000)),
  );
  return key + String.fromCharCode(PRIVATE_START + parameter);
}

function hasMarks(text: string): boolean {
  return key !== undefined && text.includes(key);
}

function markPattern(): RegExp {
  return new RegExp(`${key}(.)`, "g");
}

function createStyle(wrap: (parameter: number) => (text: string) => string): Style {
  const style = (name: StyleName): ((text: string) => string) => wrap(PARAMETERS[name]);
  return {
    good: style("good"),
    bad: style("bad"),
    warn: style("warn"),
    dim: style("dim"),
    strong: style("strong"),
    command: style("command"),
  };
}
