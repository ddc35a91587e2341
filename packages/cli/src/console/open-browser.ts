/**
 * Opens an address in the user's browser. The address signs in whoever has it, so it must not be in a
 * command line that other users can read.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { errorText } from "@sagong/base";
import { IS_LINUX, IS_MACOS, IS_WINDOWS, isFromOwnUser } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";

/** Does nothing on machines without a display. */
export async function openBrowser(address: string, io: Pick<Io, "env" | "signal">): Promise<void> {
  const { env, signal } = io;
  const run = (program: string, args: readonly string[], input = ""): void => {
    const child = spawn(program, args, {
      env,
      detached: true,
      stdio: ["pipe", "ignore", "ignore"],
    });
    // Without this program, the user opens the printed address.
    for (const emitter of [child, child.stdin]) emitter.on("error", () => {});
    child.stdin.end(input);
    child.unref();
  };
  if (IS_MACOS) run("osascript", [], `open location "${address}"`);
  // Windows shows a command line only to its user and to administrators.
  else if (IS_WINDOWS) run("rundll32", ["url.dll,FileProtocolHandler", address]);
  else if (IS_LINUX && (env["DISPLAY"] || env["WAYLAND_DISPLAY"]))
    run("xdg-open", [await serveRedirect(address, signal)]);
}

/**
 * Resolves with a URL that redirects this user once. A private file would not do: browsers from Snap
 * and Flatpak cannot read it.
 */
async function serveRedirect(address: string, signal: AbortSignal): Promise<string> {
  const server = createServer((request, response) => {
    response.setHeader("connection", "close");
    isFromOwnUser(request.socket).then(
      (isOwn) => {
        if (!isOwn) return void response.writeHead(403).end("Open the address in the terminal.\n");
        response.writeHead(303, { location: address }).end();
        server.close();
      },
      (error: unknown) => response.writeHead(500).end(errorText(error)),
    );
  });
  await once(server.listen({ host: "127.0.0.1", port: 0, signal }).unref(), "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`; // A TCP server has such an address.
}
