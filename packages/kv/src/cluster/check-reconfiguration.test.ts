import { describe, expect, it } from "vitest";
import type { Member } from "../gen/rpc.ts";
import {
  checkAdd,
  checkPromote,
  checkRemove,
  checkUpdate,
  type ClusterView,
  DEFAULT_RULES,
} from "./check-reconfiguration.ts";

const member = (id: bigint, fields: Partial<Member> = {}): Member => ({
  id,
  name: `m${id}`,
  peerUrls: [`http://h:${id}`],
  clientUrls: [`http://h:${id}1`],
  isLearner: false,
  ...fields,
});
const notStarted = { name: "", clientUrls: [] };
/** The cluster as seen by member 1, the leader. All members have been connected for a minute. */
const view = (members: readonly Member[], more: Partial<ClusterView> = {}): ClusterView => ({
  rules: DEFAULT_RULES,
  memberId: 1n,
  members,
  connectedMs: () => 60_000,
  matchOf: () => 100,
  ...more,
});
const THREE = [member(1n), member(2n), member(3n)];
const NEW = { peerUrls: ["http://h:9"], isLearner: false };

describe("checkAdd()", () => {
  it("accepts a voter or a learner if all members are healthy", () => {
    checkAdd(view(THREE), NEW);
    checkAdd(view(THREE), { ...NEW, isLearner: true });
    checkAdd(view([member(1n)]), NEW);
  });

  it("rejects the change if the started members would no longer form a majority", () => {
    const members = [member(1n), member(2n, notStarted)];
    expect(() => checkAdd(view(members), NEW)).toThrow("not enough started members");
  });

  it("rejects the change while one of three voters is down or has only just connected", () => {
    for (const ms of [undefined, 4_999]) {
      const connectedMs = (id: bigint): number | undefined => (id === 3n ? ms : 60_000);
      expect(() => checkAdd(view(THREE, { connectedMs }), NEW)).toThrow("unhealthy cluster");
    }
  });

  it.each([
    { voters: 2, downMax: 0 },
    { voters: 4, downMax: 1 },
    { voters: 5, downMax: 1 },
    { voters: 7, downMax: 2 },
  ])("accepts a new member while up to $downMax of $voters voters are down", (given) => {
    const members = Array.from({ length: given.voters }, (_, i) => member(BigInt(i + 1)));
    const add = (down: number, isLearner: boolean): void => {
      const connectedMs = (id: bigint) => (id > given.voters - down ? undefined : 60_000);
      checkAdd(view(members, { connectedMs }), { ...NEW, isLearner });
    };
    for (const isLearner of [false, true]) {
      add(given.downMax, isLearner);
      expect(() => add(given.downMax + 1, isLearner)).toThrow("unhealthy cluster");
    }
  });

  it.each(["unix://peer:1", "unixs:///run/peer.sock"])("accepts the socket %s", (url) => {
    expect(() => checkAdd(view(THREE), { ...NEW, peerUrls: [url] })).not.toThrow();
  });

  it("rejects invalid URLs, another member's URLs and a second learner", () => {
    for (const url of ["", "h:1", "http://h", "http://h:1/path", "ftp://h:1"]) {
      const request = { ...NEW, peerUrls: [url] };
      expect(() => checkAdd(view(THREE), request)).toThrow("given member URLs are invalid");
    }
    const taken = { ...NEW, peerUrls: ["http://h:2"] };
    expect(() => checkAdd(view(THREE), taken)).toThrow("Peer URLs already exists");
    const members = [...THREE, member(4n, { isLearner: true })];
    expect(() => checkAdd(view(members), { ...NEW, isLearner: true })).toThrow("too many learner");
    checkAdd(view(members), NEW);
  });
});

describe("checkRemove()", () => {
  it("allows removing a member only if the remaining members form a healthy majority", () => {
    const connectedMs = (id: bigint): number | undefined => (id === 3n ? undefined : 60_000);
    checkRemove(view(THREE), 2n);
    checkRemove(view(THREE, { connectedMs }), 3n);
    expect(() => checkRemove(view(THREE, { connectedMs }), 2n)).toThrow("unhealthy cluster");
  });

  it("rejects removing an unknown member or the last started member", () => {
    expect(() => checkRemove(view(THREE), 7n)).toThrow("member not found");
    expect(() => checkRemove(view([member(1n)]), 1n)).toThrow("not enough started members");
  });

  it("always allows removing a learner", () => {
    const members = [member(1n), member(4n, { ...notStarted, isLearner: true })];
    checkRemove(view(members, { connectedMs: () => undefined }), 4n);
  });
});

describe("checkUpdate()", () => {
  it("rejects another member's URLs, but accepts the member's own URLs", () => {
    checkUpdate(view(THREE), { id: 2n, peerUrls: ["http://h:2"] });
    const other = { id: 2n, peerUrls: ["http://h:3"] };
    expect(() => checkUpdate(view(THREE), other)).toThrow("Peer URLs already exists");
    const unknown = { id: 7n, peerUrls: ["http://h:8"] };
    expect(() => checkUpdate(view(THREE), unknown)).toThrow("member not found");
  });
});

describe("checkPromote()", () => {
  it("accepts a learner that has 90 % of the leader's log", () => {
    const members = [...THREE, member(4n, { isLearner: true })];
    const at = (match: number) =>
      view(members, { matchOf: (id: bigint) => (id === 4n ? match : 100) });
    checkPromote(at(90), 4n);
    expect(() => checkPromote(at(89), 4n)).toThrow("in sync with leader");
    expect(() => checkPromote(at(90), 3n)).toThrow("can only promote a learner member");
    expect(() => checkPromote(at(90), 7n)).toThrow("member not found");
  });
});

describe("non-strict checks", () => {
  const lax = { rules: { isStrict: false, learnersMax: 2 }, connectedMs: () => undefined };

  it("allow changes that could cost the cluster its quorum", () => {
    const down = view(THREE, lax);
    checkAdd(down, NEW);
    checkRemove(down, 1n);
    checkAdd(view([...THREE, member(4n, { isLearner: true })], lax), { ...NEW, isLearner: true });
  });

  it("still reject invalid changes", () => {
    expect(() => checkAdd(view(THREE, lax), { ...NEW, peerUrls: [] })).toThrow("invalid");
    expect(() => checkRemove(view(THREE, lax), 9n)).toThrow("member not found");
    expect(() => checkRemove(view([member(1n)], lax), 1n)).toThrow("not enough started members");
  });
});
