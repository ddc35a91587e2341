/** A set of revisions, stored as runs without a gap. Usually there is only one run. */
export class RevisionRuns {
  /** The first and last revision of each run, alternating. */
  #runs: number[] = [];

  add(revision: number): void {
    const runs = this.#runs;
    const last = runs.at(-1);
    if (last === revision) return;
    if (last === revision - 1) runs[runs.length - 1] = revision;
    else runs.push(revision, revision);
  }

  /** The highest revision, or 0 if there is none. */
  get last(): number {
    return this.#runs.reduce((highest, revision) => Math.max(highest, revision), 0);
  }

  /** Returns the highest missing revision from `from` to `to`, or undefined if none is missing. */
  findHighestMissing(from: number, to: number): number | undefined {
    const runs: [number, number][] = [];
    for (let i = 0; i < this.#runs.length; i += 2) {
      // The list consists of pairs.
      runs.push([this.#runs[i] as number, this.#runs[i + 1] as number]);
    }
    runs.sort((a, b) => b[0] - a[0]);
    let wanted = to;
    for (const [first, last] of runs) {
      if (wanted < from) return undefined;
      if (last < wanted) return wanted;
      wanted = Math.min(wanted, first - 1);
    }
    return wanted < from ? undefined : wanted;
  }
}
