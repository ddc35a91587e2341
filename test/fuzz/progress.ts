/** The worker's state, in memory that the main thread can read while the worker hangs. */

const [SEED, CASES, ACCEPTED, COMPARED, STEPS, LENGTH, IS_CHECKING] = [0, 1, 2, 3, 4, 5, 6];
const NUMBERS = 7;
/** Only this many bytes of a longer input are reported. */
const INPUT_BYTES = 64 * 1024;

export class Progress {
  readonly memory: SharedArrayBuffer;
  readonly #numbers: Float64Array;
  readonly #input: Buffer;

  constructor(memory: SharedArrayBuffer = new SharedArrayBuffer(8 * NUMBERS + INPUT_BYTES)) {
    this.memory = memory;
    this.#numbers = new Float64Array(memory, 0, NUMBERS);
    this.#input = Buffer.from(memory, 8 * NUMBERS);
  }

  /** Records the input that is checked next. */
  begin(seed: number, input: Buffer): void {
    this.#numbers[SEED] = seed;
    this.#numbers[LENGTH] = input.copy(this.#input);
    this.#numbers[IS_CHECKING] = 1;
    this.#add(STEPS, 1);
  }

  /**
   * Marks that no input is being checked until the next `begin`, so that the pause does not count
   * as a hang.
   */
  pause(): void {
    this.#numbers[IS_CHECKING] = 0;
  }

  /** The number of the running check. Undefined if there is none. */
  get check(): number | undefined {
    return this.#get(IS_CHECKING) === 1 ? this.#get(STEPS) : undefined;
  }

  countCase(isAccepted: boolean): void {
    this.#add(CASES, 1);
    this.#add(ACCEPTED, Number(isAccepted));
  }

  countCompared(count: number): void {
    this.#add(COMPARED, count);
  }

  get current(): { readonly seed: number; readonly input: Buffer; readonly step: number } {
    const input = Buffer.from(this.#input.subarray(0, this.#get(LENGTH)));
    return { seed: this.#get(SEED), input, step: this.#get(STEPS) };
  }

  get totals(): { readonly cases: number; readonly accepted: number; readonly compared: number } {
    return {
      cases: this.#get(CASES),
      accepted: this.#get(ACCEPTED),
      compared: this.#get(COMPARED),
    };
  }

  #get(index: number): number {
    return this.#numbers[index] ?? 0;
  }

  #add(index: number, count: number): void {
    this.#numbers[index] = this.#get(index) + count;
  }
}
