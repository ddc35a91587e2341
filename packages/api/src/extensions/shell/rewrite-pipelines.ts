/**
 * Finds the pipelines of a shell script, by the grammar of POSIX.1-2017, Shell Command Language,
 * 2.10. All other text is copied unchanged, including here-documents. The shell checks the syntax.
 * Pure.
 */

/** Returns the replacement for a pipeline of two or more commands. */
export type PipelineRewrite = (stages: readonly string[]) => string;

/** Throws if the script does not follow the grammar. */
export function rewritePipelines(script: string, rewrite: PipelineRewrite): string {
  return new ScriptReader(script, rewrite).readScript();
}

const BLANKS = /(?:[ \t]|\\\n)+/y;
const SEPARATOR = /&&|\|\||&|;(?!;)|(?:!|then|elif|else|do)(?![^\s;&|()<>])/y;
const BLOCK_START = /\(|(?:\{|if|while|until|for\s+\w+)(?![^\s;&|()<>])/y;
const BLOCK_END = /\)|(?:\}|fi|done)(?![^\s;&|()<>])/y;
const CASE_END = /esac(?![^\s;&|()<>])/y;
const LIST_END = new RegExp(`$|;;|${BLOCK_END.source}|${CASE_END.source}`, "y");
const WORD_END = /$|[ \t\n;&|()<>]/y;

/** Each `read` method consumes a part of the script, and returns its new text. */
class ScriptReader {
  readonly #script: string;
  readonly #rewrite: PipelineRewrite;
  /** The here-documents that begin after the current line. */
  readonly #documents: { readonly delimiter: string; readonly stripsTabs: boolean }[] = [];
  #at = 0;

  constructor(script: string, rewrite: PipelineRewrite) {
    this.#script = script;
    this.#rewrite = rewrite;
  }

  readScript(): string {
    return this.#readList() + this.#expect(/$/y, "the end");
  }

  #readList(): string {
    let text = this.#readGap();
    while (!this.#isAt(LIST_END))
      text += (this.#take(SEPARATOR) || this.#readPipeline()) + this.#readGap();
    return text;
  }

  #readPipeline(): string {
    const stages = [this.#readCommand()];
    while (this.#take(/\|(?!\|)/y)) stages.push(this.#readGap() + this.#readCommand());
    return stages.length > 1 ? ` ${this.#rewrite(stages)} ` : stages.join("");
  }

  #readCommand(): string {
    const functionHead = this.#take(/\w+[ \t]*\([ \t]*\)/y);
    if (functionHead) return functionHead + this.#readGap() + this.#readCommand();
    const compound = this.#readBlock() || this.#readCase();
    const rest = repeat(
      () => this.#take(BLANKS) || this.#readRedirection() || (compound ? "" : this.#readWord()),
    );
    return compound + rest || this.#fail("a command");
  }

  #readBlock(): string {
    const start = this.#take(BLOCK_START);
    return start && start + this.#readList() + this.#expect(BLOCK_END, `the end of ${start}`);
  }

  #readCase(): string {
    let text = this.#take(/case[ \t]+/y);
    if (!text) return "";
    text += this.#readWord() + this.#readGap() + this.#expect(/in/y, "in") + this.#readGap();
    while (!this.#isAt(CASE_END)) {
      text += repeat(() => this.#take(/[ \t(|]/y) || this.#readWord()) + this.#expect(/\)/y, ")");
      text += this.#readList() + this.#take(/;;/y) + this.#readGap();
    }
    return text + this.#take(CASE_END);
  }

  #readRedirection(): string {
    const operator = this.#take(/\d?(?:<<-?|<[&>]?|>[>&|]?)[ \t]*/y);
    const word = operator && this.#readWord();
    if (operator.includes("<<")) {
      const delimiter = word.replaceAll(/["'\\]/g, "");
      this.#documents.push({ delimiter, stripsTabs: operator.includes("-") });
    }
    return operator + word;
  }

  /** Reads blanks, comments and line ends. */
  #readGap(): string {
    return repeat(() => this.#take(BLANKS) || this.#take(/#[^\n]*/y) || this.#readLineEnd());
  }

  #readLineEnd(): string {
    let text = this.#take(/\n/y);
    if (!text) return "";
    for (const { delimiter, stripsTabs } of this.#documents.splice(0)) {
      while (!this.#isAt(/$/y)) {
        const line = this.#take(/[^\n]*/y);
        text += line + this.#take(/\n/y);
        if ((stripsTabs ? line.replace(/^\t+/, "") : line) === delimiter) break;
      }
    }
    return text;
  }

  #readWord(): string {
    return this.#isAt(/#/y) ? "" : this.#readUntil(WORD_END, false);
  }

  #readUntil(end: RegExp, isQuoted: boolean): string {
    return repeat(() => (this.#isAt(end) ? "" : this.#readWordPart(isQuoted)));
  }

  #readWordPart(isQuoted: boolean): string {
    if (this.#take(/"/y)) return `"${this.#readUntil(/"/y, true)}${this.#expect(/"/y, '"')}`;
    if (this.#take(/\$\{/y))
      return `\${${this.#readUntil(/\}/y, isQuoted)}${this.#expect(/\}/y, "}")}`;
    if (this.#take(/\$(?=\(\()/y)) return `$${this.#readArithmetic()}`;
    if (this.#take(/\$\(/y)) return `$(${this.#readList()}${this.#expect(/\)/y, ")")}`;
    if (this.#isAt(/`/y)) return this.#readBackquotes(isQuoted);
    return this.#take(isQuoted ? /\\?./sy : /'[^']*'|\\?./sy);
  }

  #readArithmetic(): string {
    if (!this.#take(/\(/y)) return "";
    const inner = repeat(() => this.#readUntil(/[()]/y, true) || this.#readArithmetic());
    return `(${inner}${this.#expect(/\)/y, ")")}`;
  }

  #readBackquotes(isQuoted: boolean): string {
    const escaped = this.#expect(/`(?:\\.|[^\\`])*`/sy, "a closing `").slice(1, -1);
    const script = escaped.replaceAll(isQuoted ? /\\([$`\\"])/g : /\\([$`\\])/g, "$1");
    const rewritten = rewritePipelines(script, this.#rewrite);
    return `\`${rewritten.replaceAll(isQuoted ? /[`\\"]/g : /[`\\]/g, "\\$&")}\``;
  }

  #expect(pattern: RegExp, expected: string): string {
    return this.#isAt(pattern) ? this.#take(pattern) : this.#fail(expected);
  }

  #fail(expected: string): never {
    throw new Error(`expected ${expected} at character ${this.#at + 1}`);
  }

  /** Returns an empty text if the pattern does not match here. */
  #take(pattern: RegExp): string {
    const start = this.#at;
    if (this.#isAt(pattern)) this.#at = pattern.lastIndex;
    return this.#script.slice(start, this.#at);
  }

  #isAt(pattern: RegExp): boolean {
    pattern.lastIndex = this.#at;
    return pattern.test(this.#script);
  }
}

/** Joins the results of `read` until one is empty. */
function repeat(read: () => string): string {
  let text = "";
  for (let part = read(); part !== ""; part = read()) text += part;
  return text;
}
