/**
 * Shows one shell. The shell survives an interruption of the page's connection. After the shell
 * exits, Enter opens a new one, even if a rollout has replaced the pod.
 */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { ObjectLocation } from "../../protocol/objects.js";
import type { ShellUpdate } from "../../protocol/terminal.js";
import { ErrorNote } from "../error-note.js";
import { type SubscriptionHandle, openSubscription } from "../stream.js";
import type { ShellTab } from "./open-shells.js";
import type { PodTerminal } from "./pod-terminal.js";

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
      const { openPodTerminal } = await import("./pod-terminal.js");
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

/** Connects a terminal to successive shells. */
class ShellConnection {
  readonly #terminal: PodTerminal;
  readonly #container: string;
  #part: SubscriptionHandle;
  #size: readonly [columns: number, rows: number];
  /** The object in which to open the next shell. Undefined while a shell is open. */
  #next: ObjectLocation | undefined;

  constructor({ place, container }: ShellTab, terminal: PodTerminal) {
    this.#terminal = terminal;
    this.#container = container;
    this.#size = terminal.size();
    this.#part = this.#open(place);
  }

  type(text: string): void {
    if (!this.#next) return this.#part.sendOnce((id) => ({ kind: "input", id, text }));
    if (text !== "\r") return;
    this.#part.close();
    this.#terminal.write("\r\n");
    this.#part = this.#open(this.#next);
  }

  resize(columns: number, rows: number): void {
    this.#size = [columns, rows];
    if (!this.#next) this.#part.sendOnce((id) => ({ kind: "size", id, columns, rows }));
  }

  close(): void {
    this.#part.close();
  }

  #open(place: ObjectLocation): SubscriptionHandle {
    this.#next = undefined;
    const container = this.#container;
    const part = openSubscription(
      (id) => ({ kind: "terminal", id, place, container }),
      (update) => {
        if (update.kind === "terminal") this.#take(update.update, place);
      },
    );
    const [columns, rows] = this.#size;
    part.sendOnce((id) => ({ kind: "size", id, columns, rows }));
    return part;
  }

  #take(update: ShellUpdate, place: ObjectLocation): void {
    switch (update.kind) {
      case "started":
        break;
      case "output": {
        const { text, position: resumed } = update;
        this.#terminal.write(text);
        const container = this.#container;
        // After an interruption, the shell goes on from here.
        this.#part.repeat((id) => ({ kind: "terminal", id, place, container, resumed }));
        break;
      }
      case "ended": {
        const { message, next } = update;
        this.#next = next;
        this.#part.close();
        this.#terminal.write(`\r\n[${message}. Press Enter for a new shell in ${next.name}.]\r\n`);
        break;
      }
    }
  }
}
