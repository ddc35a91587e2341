import { describe, expect, it } from "vitest";
import { findAcceptingSockets, parseConnections, parseSocketTable } from "./socket-table.ts";

const HEAD = "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid\n";
const row = (local: string, state: string, inode: number): string =>
  `   0: ${local} 00000000:0000 ${state} 00000000:00000000 00:00000000 00000000     0        0 ${inode} 1 0000 100 0 0 10 0\n`;
const row6 = (address: string, inode: number): string =>
  row(`${address}:1F90`, "0A", inode).replace("00000000:0000", `${"0".repeat(32)}:0000`);

describe("parseSocketTable()", () => {
  it("finds listening sockets and their addresses", () => {
    const text = HEAD + row("0900407F:1F90", "0A", 1) + row("00000000:0050", "01", 2);
    expect(parseSocketTable(text, "TCP")).toEqual([
      { address: "127.64.0.9", port: 8080, inode: "1" },
    ]);
    expect(parseSocketTable(HEAD + row("00000000:0035", "07", 3), "UDP")).toEqual([
      { address: "0.0.0.0", port: 53, inode: "3" },
    ]);
  });

  it("parses IPv6 addresses, and IPv4-mapped addresses as IPv4", () => {
    const text =
      row6("0".repeat(32), 1) +
      row6("0000000000000000FFFF00000900407F", 2) +
      row6("000080FE00000000FF005450B6AD1DFE", 3);
    expect(parseSocketTable(text, "TCP").map(({ address }) => address)).toEqual([
      "::",
      "127.64.0.9",
      "fe80:0:0:0:5054:ff:fe1d:adb6",
    ]);
  });
});

it("parseConnections() finds both ends of connections, and no listening sockets", () => {
  const open = row("0900407F:1F90", "06", 1).replace("00000000:0000", "0100007F:C350");
  const text = HEAD + open + row("00000000:0050", "0A", 2);
  expect(parseConnections(text)).toEqual(["127.64.0.9 8080", "127.0.0.1 50000"]);
});

describe("answering()", () => {
  const at = (address: string, port = 80) => ({ address, port, inode: address });
  const sockets = [at("0.0.0.0"), at("::"), at("127.64.0.1"), at("0.0.0.0", 81), at("::", 82)];
  const findAddresses = (address: string | undefined, port: number): string[] =>
    findAcceptingSockets(sockets, { address, port }).map((socket) => socket.address);

  it("prefers a listener on the exact address to a wildcard listener", () => {
    expect(findAddresses("127.64.0.1", 80)).toEqual(["127.64.0.1"]);
    expect(findAddresses("127.64.0.2", 80)).toEqual(["0.0.0.0"]);
    expect(findAddresses("127.64.0.2", 82)).toEqual(["::"]);
    expect(findAddresses("127.64.0.2", 83)).toEqual([]);
    expect(findAddresses(undefined, 80)).toHaveLength(3);
  });
});
