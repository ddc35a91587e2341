import { once } from "node:events";
import { connect } from "node:net";
import type { Pod } from "@sagong/api/gen/core-v1";
import { freePorts } from "@sagong/base/testing";
import type { Session } from "@sagong/client/session";
import { MACHINE_SOCKETS } from "@sagong/orchestrator/parts";
import { expect, it, onTestFinished } from "vitest";
import { portAddresses } from "./port-addresses.ts";
import { PublishedPorts } from "./published-ports.ts";

/** A container that runs and is not ready, on the machine's network. */
const UNHEALTHY: Pod = {
  metadata: { namespace: "default", name: "dns-1" },
  status: {
    podIP: "127.0.0.1",
    containerStatuses: [
      { name: "c", image: "x", imageID: "", ready: false, restartCount: 0, state: { running: {} } },
    ],
  },
};

function openPorts(said: string[]): PublishedPorts {
  const session = {} as Session; // These tests do not call the API.
  const ports = new PublishedPorts(session, (sentence) => void said.push(sentence));
  onTestFinished(() => ports.close());
  return ports;
}

it("PublishedPorts forwards UDP to a container that is not ready", async () => {
  const place = { host: "127.0.0.1", port: 0 };
  const [server, client] = [await MACHINE_SOCKETS.bind(place), await MACHINE_SOCKETS.bind(place)];
  onTestFinished(() => void [server.close(), client.close()]);
  server.on("message", (text, from) => server.send(`${String(text)}!`, from.port, from.address));
  const ports = openPorts([]);
  ports.setPods("dns", [UNHEALTHY]);
  const wish = { port: server.address().port, udp: { service: undefined } };
  client.send("hello", await ports.publish("dns", wish), place.host);
  expect(String((await once(client, "message"))[0])).toBe("hello!");
});

it("PublishedPorts opens a port when a container runs, and can move it to another service", async () => {
  const said: string[] = [];
  const ports = openPorts(said);
  const [number = 0] = await freePorts(1);
  const wish = { port: 80, number };
  await ports.setRequestedPorts(new Map([["old", [wish]]]));
  ports.setPods("old", [UNHEALTHY]);
  ports.setPods("old", []);
  await expect
    .poll(async () => {
      const socket = connect(number, "127.0.0.1");
      await once(socket, "connect").finally(() => socket.destroy());
      return true;
    })
    .toBe(true);
  await ports.setRequestedPorts(new Map([["new", [wish]]]));
  expect(await ports.publish("new", wish)).toBe(number);
  expect(said).toEqual([]);
});

it("PublishedPorts names a port that another program has", async () => {
  const [other, ports] = [openPorts([]), openPorts([])];
  const wish = { port: 80, number: await other.publish("other", { port: 80 }) };
  await ports.setRequestedPorts(new Map([["web", [wish]]]));
  expect(await ports.publish("web", wish)).not.toBe(wish.number);
  expect(ports.takenPorts("web")).toEqual([wish.number]);
});

it("portAddresses() marks UDP and joins ranges", () => {
  const udp = { service: undefined };
  const range = [1, 2, 3, 4].map((at) => ({ port: 7000 + at, number: 7000 + at, udp }));
  const others = [
    { port: 80, number: 8080 },
    { port: 5432, number: 8081, address: "::1" },
  ];
  expect(portAddresses([...others, ...range])).toEqual([
    "http://localhost:8080",
    "[::1]:8081",
    "localhost:7001-7004/udp",
  ]);
});
