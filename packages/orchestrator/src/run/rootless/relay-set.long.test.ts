import { execFile } from "node:child_process";
import type { AddressInfo } from "node:net";
import { promisify } from "node:util";
import { createLogger, VirtualClock } from "@sagong/base";
import { expect, it, onTestFinished } from "vitest";
import { RelaySet } from "./relay-set.ts";
import { MACHINE_SOCKETS } from "./sockets.ts";

const ANY = { host: "127.0.0.1", port: 0 };

it("RelaySet keeps other users from a private port, unless they use TLS", async ({ skip }) => {
  if (process.getuid?.() !== 0 || process.platform !== "linux")
    skip("skipped: needs root on Linux");
  const server = await MACHINE_SOCKETS.listen(ANY);
  server.on("connection", (socket) => socket.once("data", () => socket.end("the data")));
  const relays = new RelaySet(
    { clients: MACHINE_SOCKETS, server: MACHINE_SOCKETS },
    { clock: new VirtualClock(), logger: createLogger("warn", () => {}), say: () => {} },
  );
  onTestFinished(async () => {
    await relays.update([]);
    server.close();
  });
  const to = { ...ANY, port: (server.address() as AddressInfo).port };
  await relays.update([{ protocol: "TCP", from: ANY, to, isPrivate: true }]);
  const send = async (uid: number, text: string): Promise<string> => {
    const script = `exec 3<>/dev/tcp/${ANY.host}/${relays.ports()[0]}; printf '${text}' >&3; cat <&3`;
    return (await promisify(execFile)("bash", ["-c", script], { uid, cwd: "/" })).stdout;
  };
  expect(await send(0, "PRI ")).toBe("the data");
  expect(await send(54_321, "PRI ")).toContain("only from the user who runs the cluster");
  expect(await send(54_321, String.raw`\x16`)).toBe("the data");
});
