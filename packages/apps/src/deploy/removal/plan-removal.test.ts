import { NODES, PERSISTENT_VOLUMES, type Stored } from "@sagong/api";
import { localVolume } from "@sagong/api/types";
import { expect, it } from "vitest";
import type { AppState } from "../backups/app-volumes.ts";
import { describeFirewallRule } from "../servers/blocked-ports.ts";
import { adviseOnOutage } from "../servers/explain-outage.ts";
import {
  describeLeftData,
  findFullDisks,
  findRemovalObstacles,
  planMoves,
  type RemovalServer,
} from "./plan-removal.ts";
import type { InspectedServer } from "../servers/plan-servers.ts";
import { parseServerFacts } from "../servers/server-facts.ts";
import { withSharedServers } from "../servers/share-servers.ts";

function inspected(name: string, { members = "abc", freeKib = 9_000_000 } = {}): InspectedServer {
  const identity = {
    members: members.split("").map((one) => ({ name: one, peerUrls: ["https://10.0.0.1:2380"] })),
  };
  const facts = parseServerFacts(
    `data=/d\nfree=${freeKib} /var/lib\nidentity=${JSON.stringify(identity)}\nrecord={"machine":{"name":"${name}"}}`,
  );
  return { destination: `root@${name}`, facts };
}

function server(
  name: string,
  { isReady = true, answers = true, freeKib = 9_000_000 } = {},
): RemovalServer {
  const node = { name, address: undefined, isReady, isControlPlane: true };
  return { name, node, reached: answers ? inspected(name, { freeKib }) : undefined };
}

function stored<T extends { readonly metadata: object }>(object: T): T & Stored {
  return { ...object, metadata: { name: "", uid: "1", resourceVersion: "1", ...object.metadata } };
}

function appOn(nodeName: string, path = "/d/node/volumes/pvc-1"): AppState {
  const claim = stored({
    metadata: { namespace: "shop", name: "data" },
    spec: { volumeName: "pvc-1" },
  });
  const volume = stored(
    localVolume({ name: "pvc-1", path, nodeName, claim, reclaimPolicy: "Delete" }),
  );
  const liveNodes = ["a", "b", "c"].map((name) => stored({ metadata: { name } }));
  return { namespace: "shop", pods: [], claims: [claim], volumes: [volume], liveNodes };
}

it.each([
  ["the last server", [server("a")], [], /at least one server that stays/],
  [
    "a ready server without ssh",
    [server("b", { answers: false })],
    [server("a")],
    /ssh does not reach it/,
  ],
  [
    "a ready server beside a lost one",
    [server("b")],
    [server("a"), server("c", { isReady: false })],
    /not ready: c/,
  ],
])("findRemovalObstacles() refuses %s", (_, leaving, staying, text) => {
  expect(findRemovalObstacles({ leaving, staying })).toEqual([expect.stringMatching(text)]);
});

it("planMoves() chooses the staying server with the most space, and findFullDisks() checks it", () => {
  const removal = { leaving: [server("b")], staying: [server("a", { freeKib: 1 }), server("c")] };
  const moves = planMoves(appOn("b"), removal);
  expect(moves).toMatchObject([{ claimName: "data", node: "b", target: "c", folder: "pvc-1" }]);
  expect(findFullDisks(moves, new Map([["pvc-1", 1e9]]))).toEqual([]);
  expect(findFullDisks(moves, new Map([["pvc-1", 9e9]]))).toEqual([
    expect.stringContaining("root@c has too little space"),
  ]);
  expect(planMoves(appOn("a"), removal)).toEqual([]);
  expect(() => planMoves(appOn("b", "/etc"), removal)).toThrow("data is in /etc, expected");
});

it.each([
  ["abc", ["a"], "root@a", "sagong deploy --remove b --remove c --environment qa"],
  ["ab", ["b"], "root@a", "sagong deploy --remove a --via root@b --environment qa"],
  ["abcd", ["a", "d"], "root@a", "sagong deploy --remove b --remove c --remove d --environment qa"],
  ["abc", ["a", "b"], "root@a", undefined],
])(
  "adviseOnOutage() for the servers %s, of which %j answer",
  (members, alive, destination, command) => {
    const survivors = alive.map((name) => inspected(name, { members }));
    const [advice] = adviseOnOutage(survivors, { environment: "qa", servers: [{ destination }] });
    expect(advice?.split(": ").at(-1)).toBe(command);
  },
);

it("describeLeftData() names volumes without a claim, and folders with backups", () => {
  const losses = [
    ...appOn("b").volumes.map((object) => ({ resource: PERSISTENT_VOLUMES, object, cause: "" })),
    { resource: NODES, object: { metadata: { name: "b" } }, cause: "in /backups" },
  ].map((loss) => ({ ...loss, isStranded: true }));
  const removal = { leaving: [server("b")], staying: [server("a")] };
  expect(describeLeftData(removal, losses, { servers: [] })).toEqual([
    "The volume pvc-1 has no claim, and its only copy stays on b.",
    "Any backups in /backups stay on b.",
  ]);
});

it("withSharedServers() adds only unknown servers with a valid destination", () => {
  const nodes = Object.entries({ a: "root@a", b: "root@b", c: "-oProxyCommand=x" }).map(
    ([name, destination]) => ({
      name,
      destination,
      address: "",
      isReady: true,
      isControlPlane: true,
    }),
  );
  const own = { name: "a", destination: "me@a" };
  expect(withSharedServers({ servers: [own] }, nodes).servers).toEqual([
    own,
    { name: "b", destination: "root@b" },
  ]);
});

it("describeFirewallRule() prints a command that has only addresses, and sudo for other users", () => {
  const sources = ["10.0.0.1", "any; reboot"];
  expect(describeFirewallRule({ sources, destination: "me@b", firewall: "ufw" })).toBe(
    "The server runs ufw. To admit the other servers: ssh me@b 'sudo ufw allow from 10.0.0.1'",
  );
});
