/** A note for the user about an import, with its position in the source. */
export interface Remark {
  /** For example `services.web.ports[0]`. */
  readonly path: string;
  readonly text: string;
  /** Whether a part of the source could not be converted. Otherwise the note is only informative. */
  readonly isLoss: boolean;
  /** Whether the note asks the user to build an image. */
  readonly isBuild?: boolean;
  readonly skipsService?: boolean;
  /** Whether a value is missing because a variable is not set. */
  readonly isUnset?: boolean;
}

export class Remarks {
  readonly #all = new Map<string, Remark>();
  readonly #isPortable: boolean;

  /** `isPortable`: the manifests may also run on clusters other than Sagong. */
  constructor({ isPortable = true }: { readonly isPortable?: boolean } = {}) {
    this.#isPortable = isPortable;
  }

  get all(): readonly Remark[] {
    return [...this.#all.values()];
  }

  addWarning(
    path: string,
    text: string,
    more: Pick<Remark, "isUnset" | "skipsService"> = {},
  ): void {
    this.#add({ path, text, isLoss: true, ...more });
  }

  addNote(
    path: string,
    text: string,
    more: Pick<Remark, "isBuild" | "isUnset" | "skipsService"> = {},
  ): void {
    this.#add({ path, text, isLoss: false, ...more });
  }

  /** Adds a note about what other clusters do differently. */
  addPortabilityNote(path: string, text: string): void {
    if (this.#isPortable) this.addNote(path, text);
  }

  /** Adds a remark once, even if its file is read several times. */
  #add(remark: Remark): void {
    this.#all.set(`${remark.path}: ${remark.text}`, remark);
  }
}
