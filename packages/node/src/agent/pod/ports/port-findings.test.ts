import { describe, expect, it } from "vitest";
import { checkPort, holderDetails, parseAddressInUse, portInUseMessage } from "./port-findings.ts";

describe("parseAddressInUse()", () => {
  it.each<[string, string, number | undefined]>([
    ["Node", "Error: listen EADDRINUSE: address already in use 0.0.0.0:8080\n    at Server", 8080],
    [
      "Node with a stack trace",
      "Error: listen EADDRINUSE: address already in use 0.0.0.0:8080\n  code: 'EADDRINUSE',\n  port: 8080",
      8080,
    ],
    ["Node on IPv6", "Error: listen EADDRINUSE: address already in use :::8080", 8080],
    ["Go", "2026/01/02 12:34:56 listen tcp :8080: bind: address already in use", 8080],
    ["nginx", "nginx: [emerg] bind() to 0.0.0.0:80 failed (98: Address already in use)", 80],
    [
      "Redis",
      "Could not create server TCP listening socket *:6379: bind: Address already in use",
      6379,
    ],
    [
      "uvicorn",
      "error while attempting to bind on address ('0.0.0.0', 8000): address already in use",
      8000,
    ],
    ["Python", "12:34:56 OSError: [Errno 98] Address already in use", undefined],
    ["Java", "java.net.BindException: Address already in use (Bind failed)", undefined],
  ])("parses the error of %s", (_program, output, port) => {
    expect(parseAddressInUse(`starting\n${output}\n`)).toMatchObject({ port });
  });

  it.each([
    ["Error: listen EADDRINUSE: address already in use 127.64.0.2:8080", "127.64.0.2"],
    [
      "error while attempting to bind on address ('127.64.0.2', 80): address already in use",
      "127.64.0.2",
    ],
    ["Error: listen EADDRINUSE: address already in use :::8080", undefined],
  ])("finds the address in %s", (output, address) => {
    expect(parseAddressInUse(output)?.address).toBe(address);
  });

  it("finds no port in unrelated errors", () => {
    expect(parseAddressInUse("Error: connect ECONNREFUSED 127.0.0.1:5432\n")).toBeUndefined();
  });
});

describe("portInUseMessage() and judgePort()", () => {
  const holder = (address: string) => ({
    address,
    pod: { uid: "other", namespace: "shop", name: "greedy" },
  });

  it.each([
    ["0.0.0.0", true],
    ["::", true],
    ["127.64.0.2", false],
  ])("name a pod that listens on %s, also in the event's details", (address, isEverywhere) => {
    const holders = [holder(address)];
    const port = { port: 80, protocol: "TCP", container: "main", isHostPort: false } as const;
    const self = { uid: "self", ip: "127.64.0.3" };
    const details = { cause: "PortAnswered", pod: "shop/greedy", port: "80", address };
    expect(checkPort(port, holders, self)?.details).toEqual(details);
    for (const message of [
      portInUseMessage("main", { port: 80 }, { holders, ip: self.ip }),
      checkPort(port, holders, self)?.message ?? "",
    ]) {
      expect(message).toContain("by pod shop/greedy, which listens on");
      expect(message.includes("--network=pods")).toBe(isEverywhere);
    }
  });

  it.each([
    [
      { ...holder("0.0.0.0"), outsider: { pid: 7, program: "node", nodeFolder: "/b/node-1" } },
      {
        pod: "shop/greedy",
        process: "process 7 (node) in /b/node-1",
      },
    ],
    [
      { address: "0.0.0.0", pod: undefined, outsider: { pid: 7, program: "nginx: main, x" } },
      { process: "process 7 (nginx: main, x)" },
    ],
  ])("name a process outside the cluster: %j", (one, told) => {
    const message = portInUseMessage("main", { port: 80 }, { holders: [one], ip: "127.64.0.3" });
    expect(message).toContain(told.process);
    expect(holderDetails(one, 80)).toEqual({ ...told, port: "80", address: "0.0.0.0" });
  });

  it("name the cluster's proxy, and the flag that frees the port", () => {
    const outsider = { pid: 7, program: "sagong proxy" };
    const holders = [{ address: "127.64.64.1", pod: undefined, outsider }];
    const message = portInUseMessage("main", { port: 80 }, { holders, ip: "127.64.0.3" });
    expect(message).toContain("by process 7 (sagong proxy), which listens on 127.64.64.1:80");
    expect(message).toContain("sagong start --network=pods");
  });

  it("blame the pod that listens on all addresses", () => {
    const told = portInUseMessage(
      "main",
      { port: 80 },
      { holders: [holder("0.0.0.0")], ip: "127.64.0.3" },
    );
    expect(told).toContain("that pod must listen on its own address and not on all");
  });

  const ip = "127.64.0.3";
  const outsider = { pid: 7, program: "node", nodeFolder: undefined };
  it.each([
    [
      "by a pod on all addresses",
      { holders: [holder("0.0.0.0")], ip },
      /^.* is taken by pod .*: that pod must listen on its own address and not on all, as this one does$/,
    ],
    [
      "by another program",
      { holders: [{ address: "0.0.0.0", pod: undefined, outsider }], ip },
      /^.* is taken by process 7 .*: stop that process, or let it use another port$/,
    ],
    [
      "by its own pod",
      { holders: [], ip, isInPod: true },
      /^.* is taken by another container of its pod\. They share an address: each needs a port of its own$/,
    ],
    [
      "by a program that is gone",
      { holders: [], ip },
      /^Container main ended because port 80 is taken$/,
    ],
  ])(
    "do not blame a pod that binds its own address if the port is taken %s",
    (_by, found, text) => {
      expect(portInUseMessage("main", { port: 80, address: ip }, found)).toMatch(text);
    },
  );
});
