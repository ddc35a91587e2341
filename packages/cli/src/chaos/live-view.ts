/**
 * Shows a chaos run as it happens: one line when a fault strikes, and one when writes resume. A
 * terminal also has the members' current roles in its status line.
 */
import type { Clock, Timer } from "@sagong/base";
import { type Activity, errStyleOf, type Io, type StyleName } from "@sagong/base/terminal";
import type { FaultyMember, LeaderChaos, LeaderFault } from "@sagong/robustness/chaos";
import { type ChaosSettings, FAULT_WORDS, programName, secondsText } from "./report.ts";

const REFRESH_MS = 100;
const TIME_COLUMNS = 7;
const ROLE_COLUMNS = 10;

export class LiveView implements Disposable {
  readonly #chaos: LeaderChaos;
  readonly #members: readonly FaultyMember[];
  readonly #io: Io;
  readonly #clock: Clock;
  #activity: Activity | undefined;
  #timer: Timer | undefined;

  constructor(chaos: LeaderChaos, members: readonly FaultyMember[], io: Io, clock: Clock) {
    this.#chaos = chaos;
    this.#members = members;
    this.#io = io;
    this.#clock = clock;
  }

  showStart(settings: ChaosSettings): void {
    const { strong, dim } = errStyleOf(this.#io);
    const endpoints = this.#members.map(({ endpoint }) => endpoint).join();
    const names = this.#members.map(({ name }) => name.padEnd(ROLE_COLUMNS)).join("");
    const title = `${strong(`Three members of ${programName(settings)}`)}, seed ${settings.seed}`;
    const head = `${"time".padStart(TIME_COLUMNS)}  ${names}`.trimEnd();
    this.#io.err(`${title}\n${dim(endpoints)}\n\n${dim(head)}\n`);
    this.#activity = this.#io.statusLine?.begin("Running");
    if (this.#activity) this.#refresh();
  }

  showFault({ kind, outageMs }: LeaderFault): void {
    const style = errStyleOf(this.#io);
    const roles = this.#members.map(({ name }) => {
      const [role, look] = this.#stateOf(name);
      return style[look](role.padEnd(ROLE_COLUMNS));
    });
    const event =
      outageMs === undefined
        ? FAULT_WORDS[kind].action
        : style.dim(`writes resume after ${secondsText(outageMs)}`);
    this.#printLine(roles.join("") + event);
  }

  showStep(title: string): void {
    this[Symbol.dispose]();
    this.#activity = this.#io.statusLine?.begin(title);
  }

  showWaitForCommand(): void {
    this.#printLine("The faults are over. Waiting for the command to end; Ctrl-C stops it.");
    this.showStep("Waiting for the command");
  }

  [Symbol.dispose](): void {
    this.#timer?.cancel();
    this.#activity?.end();
  }

  #printLine(text: string): void {
    const time = secondsText(this.#chaos.nowMs()).padStart(TIME_COLUMNS);
    this.#io.err(`${errStyleOf(this.#io).dim(time)}  ${text}\n`);
  }

  #refresh(): void {
    const { struck } = this.#chaos;
    const parts = this.#members.map(({ name }) => `${name} ${this.#stateOf(name)[0]}`);
    if (struck && struck.outageMs === undefined) {
      parts.push(`no writes for ${secondsText(this.#chaos.nowMs() - struck.atMs)}`);
    }
    this.#activity?.update(parts.join(", "));
    this.#timer = this.#clock.schedule(REFRESH_MS, () => this.#refresh());
  }

  #stateOf(member: string): readonly [text: string, look: StyleName] {
    const { struck } = this.#chaos;
    if (struck?.member === member) return [FAULT_WORDS[struck.kind].state, "warn"];
    const role = this.#chaos.roleOf(member) ?? "no answer";
    return [role, role === "leader" ? "good" : "dim"];
  }
}
