/**
 * Links that are cut in one or both directions, lose packets, are slow, or are broken at one end
 * only. The kernel cuts links and drops packets (network.ts). The proxy does the rest
 * (`PeerRelay`).
 *
 * Not covered: duplicated and reordered packets. TCP hides both, and the simulator does the same to
 * messages.
 */
import { randomBelow } from "@sagong/base";
import type { ChaosMember } from "../member.ts";
import { CLIENTS, type LinkEnd } from "../network.ts";
import { pickFollower, pickMember, shuffle } from "./choices.ts";
import type { ChaosFault, FaultContext } from "./fault.ts";

type Link = readonly [from: LinkEnd, to: LinkEnd];

const CUT_MS = [1_500, 5_000] as const;
const FLAPS = 8;

export const NETWORK_FAULTS: readonly ChaosFault[] = [
  { group: "network", name: "symmetric-cut", strike: symmetricCut },
  { group: "network", name: "asymmetric-cut", strike: asymmetricCut },
  { group: "network", name: "partial-cut", strike: partialCut },
  { group: "network", name: "majorities-ring", membersMin: 5, strike: majoritiesRing },
  { group: "network", name: "flapping", strike: flapLinks },
  { group: "network", name: "isolate-leader", strike: isolateLeader },
  { group: "network", name: "client-side-cut", strike: clientSideCut },
  { group: "network", name: "loss", strike: dropPackets },
  { group: "network", name: "delay", strike: delayPackets },
  { group: "network", name: "slow-link", strike: slowDownLink },
  { group: "network", name: "stall", strike: stallConnections },
  { group: "network", name: "reset", strike: resetConnections },
  { group: "network", name: "half-open", strike: makeHalfOpen },
];

/** Cuts a minority off from all other members. */
async function symmetricCut(scene: FaultContext): Promise<void> {
  const { cluster, random } = scene;
  const order = shuffle(random, cluster.members);
  const size = 1 + randomBelow(random, cluster.members.length - cluster.majority);
  const links = linksBetween(order.slice(0, size), order.slice(size));
  await cutFor(scene, bidirectionalLinks(links));
}

/** One member can only send or only receive. */
async function asymmetricCut(scene: FaultContext): Promise<void> {
  const { cluster, random } = scene;
  const member = randomBelow(random, 2) === 0 ? await cluster.leader() : pickMember(scene);
  const links = linksBetween([member], othersOf(scene, member));
  await cutFor(scene, randomBelow(random, 2) === 0 ? links : reverseLinks(links));
}

/** Cuts the link between two members. The remaining members still reach both. */
async function partialCut(scene: FaultContext): Promise<void> {
  const leader = await scene.cluster.leader();
  await cutFor(
    scene,
    bidirectionalLinks(
      linksBetween(
        [leader],
        [await pickFollower(scene)].filter((m) => m !== leader),
      ),
    ),
  );
}

/**
 * Each member reaches a majority, but no two members reach the same majority. Each is cut off from
 * the two members opposite it in the ring.
 */
async function majoritiesRing(scene: FaultContext): Promise<void> {
  const ring = shuffle(scene.random, scene.cluster.members);
  const links = ring.flatMap((member, i) =>
    ring
      .filter((_, j) => {
        const steps = Math.abs(i - j);
        return Math.min(steps, ring.length - steps) > 1;
      })
      .map((other): Link => [member.name, other.name]),
  );
  await cutFor(scene, links);
}

async function flapLinks(scene: FaultContext): Promise<void> {
  const { cluster } = scene;
  const member = pickMember(scene);
  const links = bidirectionalLinks(linksBetween([member], othersOf(scene, member)));
  scene.note(`cut and mended ${FLAPS} times: ${describe(links)}`);
  for (let i = 0; i < FLAPS; i++) {
    cluster.network.cut(links);
    await scene.hold(50, 600);
    cluster.network.restoreLinks(links);
    await scene.hold(50, 600);
  }
}

/** Cuts the leader off from the other members. Clients still reach it. */
async function isolateLeader(scene: FaultContext): Promise<void> {
  const leader = await scene.cluster.leader();
  await cutFor(scene, bidirectionalLinks(linksBetween([leader], othersOf(scene, leader))));
}

async function clientSideCut(scene: FaultContext): Promise<void> {
  const member = pickMember(scene);
  await cutFor(scene, bidirectionalLinks([[CLIENTS, member.name]]));
}

async function dropPackets(scene: FaultContext): Promise<void> {
  const { cluster, random } = scene;
  const share = (5 + randomBelow(random, 30)) / 100;
  const links = linksOfAll(cluster.members);
  scene.note(`${Math.round(share * 100)} % of all packets between members are lost`);
  cluster.network.setPacketLoss(links, share);
  await scene.hold(...CUT_MS);
  cluster.network.restoreLinks(links);
}

async function delayPackets(scene: FaultContext): Promise<void> {
  const { cluster, random } = scene;
  for (const [from, to] of linksOfAll(cluster.members)) {
    cluster.proxy.setLink(from, to, { delayMs: randomBelow(random, 300) });
  }
  scene.note("each link between members delays by up to 300 ms");
  await scene.hold(...CUT_MS);
  cluster.proxy.heal();
}

async function slowDownLink(scene: FaultContext): Promise<void> {
  const { cluster, random } = scene;
  const member = pickMember(scene);
  const bytesPerSecond = 2_000 + randomBelow(random, 30_000);
  scene.note(`its links carry ${bytesPerSecond} bytes a second`, member);
  for (const [from, to] of bidirectionalLinks(linksBetween([member], othersOf(scene, member)))) {
    cluster.proxy.setLink(from, to, { bytesPerSecond });
  }
  await scene.hold(...CUT_MS);
  cluster.proxy.heal();
}

/** Packets are acknowledged but no data arrives, so TCP does not consider the connection dead. */
async function stallConnections(scene: FaultContext): Promise<void> {
  const { cluster } = scene;
  const member = pickMember(scene);
  scene.note("its connections stall", member);
  for (const [from, to] of bidirectionalLinks(linksBetween([member], othersOf(scene, member)))) {
    cluster.proxy.setLink(from, to, { isStalled: true });
  }
  await scene.hold(...CUT_MS);
  cluster.proxy.heal();
}

async function resetConnections(scene: FaultContext): Promise<void> {
  const { cluster } = scene;
  const member = pickMember(scene);
  for (let i = 0; i < FLAPS; i++) {
    const counts = othersOf(scene, member).map((other) =>
      cluster.proxy.reset(member.name, other.name),
    );
    scene.note(`${counts.reduce((sum, count) => sum + count, 0)} connections reset`, member);
    await scene.hold(100, 600);
  }
}

async function makeHalfOpen(scene: FaultContext): Promise<void> {
  const { cluster } = scene;
  const member = pickMember(scene);
  for (const other of othersOf(scene, member)) cluster.proxy.makeHalfOpen(member.name, other.name);
  scene.note("its connections are known to those only who made them", member);
  await scene.hold(...CUT_MS);
}

async function cutFor(scene: FaultContext, links: readonly Link[]): Promise<void> {
  scene.note(`cut: ${describe(links)}`);
  scene.cluster.network.cut(links);
  await scene.hold(...CUT_MS);
  scene.cluster.network.restoreLinks(links);
}

function othersOf({ cluster }: FaultContext, member: ChaosMember): readonly ChaosMember[] {
  return cluster.members.filter((other) => other !== member);
}

function linksBetween(
  some: readonly ChaosMember[],
  others: readonly ChaosMember[],
): readonly Link[] {
  return some.flatMap(({ name }) => others.map((other): Link => [name, other.name]));
}

function linksOfAll(members: readonly ChaosMember[]): readonly Link[] {
  return linksBetween(members, members).filter(([from, to]) => from !== to);
}

function reverseLinks(links: readonly Link[]): readonly Link[] {
  return links.map(([from, to]): Link => [to, from]);
}

function bidirectionalLinks(links: readonly Link[]): readonly Link[] {
  return [...links, ...reverseLinks(links)];
}

function describe(links: readonly Link[]): string {
  return links.map(([from, to]) => `${from} > ${to}`).join(", ");
}
