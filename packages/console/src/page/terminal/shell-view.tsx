/**
 * Shows one shell. The shell survives an interruption of the page's connection. After the shell
 * exits, Enter opens a new one, even if a rollout has replaced the pod.
 */
import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { ObjectLocation } from "../../protocol/objects.ts";
import type { ShellPosition, ShellUpdate } from "../../protocol/terminal.ts";
import { ErrorNote } from "../error-note.tsx";
import { openSubscription, type Subscription } from "../stream.ts";
import { useModule } from "../use-module.ts";
import type { ShellTab } from "./open-shells.ts";
import type { PodTerminal } from "./pod-terminal.ts";

interface ShellViewProps {
  readonly choice: ShellTab;
  readonly isVisible: boolean;
}

export function ShellView({ choice, isVisible }: ShellViewProps): JSX.Element {
  const frame = useRef<HTMLDivElement>(null);
  const terminal = useRef<PodTerminal | undefined>(undefined);
  const { module, error } = useModule(() => import("./pod-terminal.ts"));
  useEffect(() => {
    if (!module || !frame.current) return undefined;
    let connection: ShellConnection | undefined = undefined;
    terminal.current = module.openPodTerminal(frame.current, {
      onInput: (text) => connection?.type(text),
      onSize: (columns, rows) => connection?.resize(columns, rows),
    });
    connection = new ShellConnection(choice, terminal.current);
    const leave = (): void => connection.close(); // A closed tab does not come back for its shells.
    addEventListener("pagehide", leave);
    return () => {
      removeEventListener("pagehide", leave);
      leave();
      terminal.current?.close();
    };
  }, [module]);
  useEffect(() => {
    if (isVisible) terminal.current?.focus();
  }, [isVisible]);
  return (
    <div hidden={!isVisible}>
      <ErrorNote error={error} />
      <div class="shell" ref={frame} />
    </div>
  );
}

/** A keystroke, or a pasted text. */
interface ShellInput {
  readonly text: string;
  readonly index: number;
}

const MAX_KEPT_INPUTS = 1_000;

/** Connects a terminal to successive shells. */
class ShellConnection {
  readonly #terminal: PodTerminal;
  readonly #container: string;
  #part: Subscription<"terminal">;
  #size: readonly [columns: number, rows: number];
  /** The object in which to open the next shell. Undefined while a shell is open. */
  #next: ObjectLocation | undefined;
  /** The latest inputs. An interruption may lose some, which are then sent again. */
  #inputs: ShellInput[] = [];
  /** Input waits until the shell can be resumed. Otherwise a second shell could run it again. */
  #isStarted = false;
  /** After an interruption, the shell goes on from here. */
  #position: ShellPosition | undefined;

  constructor({ place, container }: ShellTab, terminal: PodTerminal) {
    this.#terminal = terminal;
    this.#container = container;
    this.#size = terminal.size();
    this.#part = this.#open(place);
  }

  type(text: string): void {
    if (!this.#next) return this.#addInput(text);
    if (text !== "\r") return;
    this.#part.close();
    this.#terminal.write("\r\n");
    this.#part = this.#open(this.#next);
  }

  resize(columns: number, rows: number): void {
    this.#size = [columns, rows];
    if (!this.#next) this.#part.send({ columns, rows });
  }

  close(): void {
    this.#part.close();
  }

  #open(place: ObjectLocation): Subscription<"terminal"> {
    this.#next = undefined;
    const container = this.#container;
    this.#isStarted = false;
    this.#inputs = [];
    this.#position = undefined;
    return openSubscription("terminal", {
      request: () => ({ place, container, resumed: this.#position }),
      take: (update) => this.#take(update, place),
      fail: (reason) => this.#end(reason, place),
    });
  }

  #addInput(text: string): void {
    const input = { text, index: (this.#inputs.at(-1)?.index ?? -1) + 1 };
    if (this.#inputs.push(input) > MAX_KEPT_INPUTS) this.#inputs.shift();
    if (this.#isStarted) this.#part.send(input);
  }

  #take(update: ShellUpdate, place: ObjectLocation): void {
    if (update.kind === "ended") return this.#end(update.message, update.next);
    this.#position = update.position;
    if (update.kind === "output") return this.#terminal.write(update.text);
    const missing = this.#inputs.filter(({ index }) => index >= update.inputs);
    if (missing[0] && missing[0].index > update.inputs)
      return this.#end("too much was typed without a connection", place);
    this.#isStarted = true;
    this.resize(...this.#size);
    for (const input of missing) this.#part.send(input);
  }

  #end(message: string, next: ObjectLocation): void {
    this.#next = next;
    this.#part.close();
    this.#terminal.write(`\r\n[${message}. Press Enter for a new shell in ${next.name}.]\r\n`);
  }
}
