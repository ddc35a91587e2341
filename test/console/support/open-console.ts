/** `sagong console` for a cluster, and Chromium to look at it. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { chromium, type Browser } from "playwright-core";
import { findTool } from "../../support/tools.ts";
import { SAGONG } from "../../support/sagong-program.ts";
import { loggedErrors } from "./logged-errors.ts";

/** Without these flags, Chromium looks for updates at every start. */
const QUIET = ["--disable-background-networking", "--disable-component-update", "--disable-sync"];
/** Without a graphics card, Chromium would emulate one. */
const CHEAP = ["--disable-gpu", "--disable-software-rasterizer"];

/** Much longer than necessary, for busy machines. */
const PATIENCE_MS = 100_000;

export interface OpenConsole {
  /** Address that signs in one browser. */
  readonly address: string;
  close(): Promise<void>;
}

/** `kubeconfig`: undefined for a console without a cluster. */
export async function openConsole(
  kubeconfig: string | undefined,
  flags: readonly string[] = [],
): Promise<OpenConsole> {
  const words = [SAGONG, "console", "--no-open", "--port=0", ...flags];
  const child: ChildProcess = spawn(process.execPath, words, {
    env: { ...process.env, KUBECONFIG: kubeconfig ?? "/dev/null" },
    stdio: ["ignore", "pipe", 2],
  });
  const exited = once(child, "exit");
  if (!child.stdout) throw new Error("the program has no output");
  const [address] = await Promise.race([
    once(createInterface(child.stdout), "line"),
    exited.then(([code]) => {
      throw new Error(`sagong console ended with exit code ${code}`);
    }),
  ]);
  return {
    address: String(address),
    close: async () => {
      child.kill("SIGINT");
      await exited;
    },
  };
}

export async function openBrowser(): Promise<Browser> {
  const executablePath = findTool("chromium") ?? "chromium";
  const browser = await chromium.launch({
    executablePath,
    args: [...QUIET, ...CHEAP],
    timeout: PATIENCE_MS,
  });
  const newContext: Browser["newContext"] = browser.newContext.bind(browser);
  browser.newContext = async (options) => {
    const context = await newContext(options);
    context.setDefaultTimeout(PATIENCE_MS);
    context.on("console", (message) => {
      if (message.type() !== "error") return;
      loggedErrors.push(`${message.text()} (${message.location().url})`);
    });
    context.on("weberror", (error) => loggedErrors.push(String(error.error().stack)));
    return context;
  };
  return browser;
}
