/**
 * Shows one shell. The shell survives an interruption of the page's connection. After the shell
 * exits, Enter opens a new one, even if a rollout has replaced the pod.
 */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { ObjectLocation } from "../../protocol/objects.ts";
import type { ShellPosition, ShellUpdate } from "../../protocol/terminal.ts";
import { ErrorNote } from "../error-note.tsx";
import { type SubscriptionHandle, openSubscription } from "../stream.ts";
import type { ShellTab } from "./open-shells.ts";
import type { PodTerminal } from "./pod-terminal.ts";

interface ShellViewProps {
  readonly choice: ShellTab;
  readonly isVisible: boolean;
}

export function ShellView({ choice, isVisible }: ShellViewProps): JSX.Element {
  const frame = useRef<HTMLDivElement>(null);
  const terminal = useRef<PodTerminal | undefined>(undefined);
  const error = useSignal<unknown>(undefined);
  useEffect(() => {
    let connection: ShellConnection | undefined;
    let isClosed = false;
    const open = async (): Promise<void> => {
      const { openPodTerminal } = await import("./pod-terminal.ts");
      if (!frame.current || isClosed) return;
      terminal.current = openPodTerminal(frame.current, {
        onInput: (text) => connection?.type(text),
        onSize: (columns, rows) => connection?.resize(columns, rows),
      });
      connection = new ShellConnection(choice, terminal.current);
    };
    open().catch((reason: unknown) => {
      error.value = reason;
    });
    const leave = (): void => connection?.close(); // A closed tab does not come back for its shells.
    addEventListener("pagehide", leave);
    return () => {
      removeEventListener("pagehide", leave);
      isClosed = true;
      connection?.close();
      terminal.current?.close();
    };
  }, []);
  useEffect(() => {
    if (isVisible) terminal.current?.focus();
  }, [isVisible]);
  return (
    <div hidden={!isVisible}>
      <ErrorNote error={error.value} />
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
  #part: SubscriptionHandle;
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
    if (!this.#next) this.#part.sendOnce({ kind: "size", columns, rows });
  }

  close(): void {
    this.#part.close();
  }

  #open(place: ObjectLocation): SubscriptionHandle {
    this.#next = undefined;
    const container = this.#container;
    this.#isStarted = false;
    this.#inputs = [];
    this.#position = undefined;
    return openSubscription(
      () => ({ kind: "terminal", place, container, resumed: this.#position }),
      (update) => {
        if (update.kind === "terminal") this.#take(update.update, place);
      },
    );
  }

  #addInput(text: string): void {
    const input = { text, index: (this.#inputs.at(-1)?.index ?? -1) + 1 };
    if (this.#inputs.push(input) > MAX_KEPT_INPUTS) this.#inputs.shift();
    if (this.#isStarted) this.#sendInput(input);
  }

  #sendInput(input: ShellInput): void {
    this.#part.sendOnce({ kind: "input", ...input });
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
    for (const input of missing) this.#sendInput(input);
  }

  #end(message: string, next: ObjectLocation): void {
    this.#next = next;
    this.#part.close();
    this.#terminal.write(`\r\n[${message}. Press Enter for a new shell in ${next.name}.]\r\n`);
  }
}
