/** The connection between the terminal on a page and its shell. */
import { errorText } from "@sagong/base";
import type { StreamRequest } from "../../protocol/stream.ts";
import type { ShellRequest, ShellUpdate } from "../../protocol/terminal.ts";
import type { Shell } from "../terminal/shell.ts";
import type { PartOptions } from "./part-options.ts";

interface TerminalRequest extends ShellRequest {
  readonly id: number;
}

export class OpenTerminal {
  readonly #options: PartOptions;
  readonly #id: number;
  readonly #shell: Promise<Shell | undefined>;

  constructor(request: TerminalRequest, options: PartOptions) {
    this.#options = options;
    this.#id = request.id;
    this.#shell = this.#open(request);
  }

  change(request: StreamRequest): void {
    void this.#shell.then((shell) => {
      if (request.kind === "size") shell?.resize(request);
      else if (request.kind === "input") shell?.write(request.text, request.index);
    });
  }

  close(): void {
    void this.#shell.then((shell) => shell && this.#options.cluster.shells.end(shell));
  }

  /** The page has lost its connection, and may come back. */
  disconnect(): void {
    const { cluster } = this.#options;
    void this.#shell.then(
      (shell) => shell && cluster.shells.scheduleClose(shell, this.#sendUpdate, cluster),
    );
  }

  readonly #sendUpdate = (update: ShellUpdate): Promise<void> =>
    this.#options.send({ kind: "terminal", id: this.#id, update });

  /** Never rejects. */
  async #open(request: TerminalRequest): Promise<Shell | undefined> {
    const { cluster } = this.#options;
    try {
      const shell = await cluster.shells.open(request, cluster);
      shell.attach(this.#sendUpdate, request.resumed?.received ?? 0);
      return shell;
    } catch (error) {
      await this.#sendUpdate({ kind: "ended", message: errorText(error), next: request.place });
      return undefined;
    }
  }
}
