import { createSocket } from "node:dgram";
import { once } from "node:events";
import { expect, it } from "vitest";
import { checkPorts } from "./check-ports.ts";
import { HOST, temporaryLayout } from "./layout.ts";

it("checkPorts() detects a port that is in use only for UDP", async () => {
  const socket = createSocket("udp4");
  try {
    socket.bind(0, HOST);
    await once(socket, "listening");
    const { port } = socket.address();
    const layout = { ...temporaryLayout("/d", { podCidrs: [] }), dnsPort: port };
    await expect(checkPorts(layout)).rejects.toThrow(`port ${port} (for DNS) is in use`);
    await expect(checkPorts(layout)).rejects.toThrow("or move all ports with --port-offset");
    // Control plane machines have fixed ports.
    await expect(checkPorts({ ...layout, machine: "a" })).rejects.toThrow(
      /; stop the programs that use them$/,
    );
  } finally {
    socket.close();
  }
});
