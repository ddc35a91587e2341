/**
 * Records which texts of a project come from variables. A text is identified by its field's name
 * and its value, because merging moves it between services and between lists and maps. Pure.
 */
import { asMap, isSourceList, type SourceTree } from "../source/source-tree.ts";

export class Substitutions {
  /** The text as it is written, by `field=value`. */
  readonly #templates = new Map<string, string>();

  /** Records a tree before and after interpolation. Items of a list count for the list's field. */
  add(field: string, written: SourceTree | undefined, filled: SourceTree | undefined): void {
    if (typeof written === "string" && typeof filled === "string") {
      if (/\$[{A-Za-z_]/.test(written.replaceAll("$$", "")))
        this.#templates.set(`${field}=${filled}`, written);
    } else if (isSourceList(written) && isSourceList(filled)) {
      for (const [at, item] of written.entries()) this.add(field, item, filled[at]);
    } else {
      for (const [key, item] of Object.entries(asMap(written)))
        this.add(key, item, asMap(filled)[key]);
    }
  }

  /** Records the value for an entry of `environment` that has only a name. */
  addVariable(name: string, value: string | undefined): void {
    this.add(name, `\${${name}}`, value);
  }

  /** Records the words of a command line, except those that the file spells out. */
  addWords(field: string, line: string, words: readonly string[]): void {
    const written = this.#templates.get(`${field}=${line}`);
    if (written === undefined) return;
    const literal = new Set(written.split(/\s+/));
    for (const word of words) if (!literal.has(word)) this.add(field, written, word);
  }

  /** Whether any text in the field comes from a variable. */
  has(field: string, tree: SourceTree | undefined): boolean {
    if (typeof tree === "string") return tree !== "" && this.#templates.has(`${field}=${tree}`);
    if (isSourceList(tree)) return tree.some((item) => this.has(field, item));
    return Object.entries(asMap(tree)).some(([key, item]) => this.has(key, item));
  }
}
