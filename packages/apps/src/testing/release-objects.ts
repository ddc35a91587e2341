import type { KubeObject } from "@sagong/api";
import { errorLine } from "@sagong/client/session";
import { offerRelease, type ReleaseOffer } from "../deploy/release/offer-release.ts";
import { currentRelease, nextNumber, rollbackTarget } from "../deploy/release/release.ts";
import { configVersions, normalizeObjects } from "../deploy/release/release-content.ts";
import { listReleases } from "../deploy/release/release-store.ts";
import type { ReleaseCluster, SessionOptions } from "./release-cluster.ts";

export type TestWish = readonly KubeObject[] | "rollback";
export type TestOffer = Partial<ReleaseOffer> & SessionOptions;

/** Releases the objects, or rolls back. Resolves with the outcome and the output. */
export async function releaseObjects(
  cluster: ReleaseCluster,
  namespace: string,
  wish: TestWish,
  more: TestOffer = {},
): Promise<{ readonly outcome: string; readonly text: string }> {
  let text = "";
  const print = (part: string): void => void (text += part);
  const session = cluster.session(namespace, { ...more, print });
  const releases = await listReleases(session);
  const [current, number] = [currentRelease(releases), nextNumber(releases)];
  const target = wish === "rollback" ? rollbackTarget(releases, undefined) : undefined;
  const objects = wish === "rollback" ? [] : normalizeObjects(wish, namespace);
  const versions = configVersions(objects, number, current?.content);
  const release = {
    ...({ number, project: "shop", state: "pending", author: "a@example.com" } as const),
    startedAt: new Date(session.clock.wallMs()).toISOString(),
    previous: target ? target.previous : current?.number,
    restores: target?.number,
    content: target?.content ?? { objects, images: {}, versions, services: {} },
  };
  const offer = {
    release,
    releases,
    servers: [],
    remarks: [],
    yes: true,
    timeoutMs: 60_000,
    interrupt: new AbortController().signal,
  };
  const say = (line: string): void => print(`${line}\n`);
  const outcome = await offerRelease(session, { ...offer, say, ...more }).catch(errorLine);
  return { outcome, text };
}
