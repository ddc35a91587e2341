/** A headless Chromium with one page. It is controlled over a pipe with the DevTools protocol. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import type { Readable, Writable } from "node:stream";
import { findTool } from "../../support/tools.ts";

const FLAGS: readonly string[] = [
  "--headless",
  "--no-sandbox", // Tests run as root in CI, and only load their own pages.
  "--disable-gpu",
  "--disable-dev-shm-usage",
  "--no-first-run",
  "--disable-background-networking",
  "--remote-debugging-pipe",
];

interface Message {
  readonly id?: number;
  readonly result?: unknown;
  readonly error?: { readonly message: string };
}

export class Browser {
  readonly #process: ChildProcess;
  readonly #profile: string;
  readonly #commands: Writable;
  readonly #waiting = new Map<number, (message: Message) => void>();
  #session: string | undefined;
  #last = 0;

  private constructor(path: string) {
    this.#profile = mkdtempSync(`${tmpdir()}/sagong-chromium-`);
    const stdio = ["ignore", "ignore", "ignore", "pipe", "pipe"] as const;
    const words = [...FLAGS, `--user-data-dir=${this.#profile}`];
    this.#process = spawn(path, words, { stdio: [...stdio] });
    this.#commands = this.#process.stdio[3] as Writable; // Both are pipes, as requested above.
    let text = "";
    (this.#process.stdio[4] as Readable).setEncoding("utf8").on("data", (chunk: string) => {
      const messages = (text + chunk).split("\0");
      text = messages.pop() ?? "";
      for (const one of messages) this.#take(JSON.parse(one) as Message); // Chromium's format.
    });
  }

  static async open(): Promise<Browser> {
    const browser = new Browser(findTool("chromium") ?? "chromium");
    const { targetId } = await browser.#send<{ targetId: string }>("Target.createTarget", {
      url: "about:blank",
    });
    const { sessionId } = await browser.#send<{ sessionId: string }>("Target.attachToTarget", {
      targetId,
      flatten: true,
    });
    browser.#session = sessionId;
    return browser;
  }

  async visit(url: string): Promise<void> {
    const { errorText } = await this.#send<{ errorText?: string }>("Page.navigate", { url });
    if (errorText !== undefined) throw new Error(`${url}: ${errorText}`);
  }

  /** Evaluates an expression in the page. Returns a text or another JSON value. */
  async evaluate(expression: string): Promise<unknown> {
    const { result, exceptionDetails } = await this.#send<{
      result: { value?: unknown };
      exceptionDetails?: { text: string };
    }>("Runtime.evaluate", { expression, returnByValue: true });
    if (exceptionDetails) throw new Error(`${expression}: ${exceptionDetails.text}`);
    return result.value;
  }

  async close(): Promise<void> {
    const ended = once(this.#process, "exit");
    // A killed browser would leave children that still write to the folder while it is removed.
    await Promise.race([ended, this.#send("Browser.close", {})]);
    await ended;
    rmSync(this.#profile, { recursive: true, force: true, maxRetries: 10 });
  }

  #take({ id = 0, ...message }: Message): void {
    this.#waiting.get(id)?.(message);
    this.#waiting.delete(id);
  }

  #send<T>(method: string, params: object): Promise<T> {
    const id = ++this.#last;
    const session = this.#session === undefined ? {} : { sessionId: this.#session };
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, ({ result, error }) => {
        if (error) reject(new Error(`${method}: ${error.message}`));
        else resolve(result as T); // The protocol defines this type for the method.
      });
      this.#commands.write(`${JSON.stringify({ id, method, params, ...session })}\0`);
    });
  }
}
