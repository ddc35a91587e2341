import { ApiError } from "@sagong/api";
import { VirtualClock } from "@sagong/base";
import type { ObjectSession } from "@sagong/client/objects";
import { expect, it } from "vitest";
import type { SearchResult } from "../../protocol/search.ts";
import { MAX_NAMES, NameIndex } from "./name-index.ts";

interface Page {
  readonly names: readonly string[];
  readonly next?: string;
}

/** A session with pods, secrets and events. A path without a page is forbidden. */
function sessionOf(pageAt: (path: string) => Page | undefined): ObjectSession {
  const json = async ({ path }: { readonly path: string }): Promise<object> => {
    const page = pageAt(path);
    if (!page)
      throw ApiError.fromStatus({ metadata: {}, code: 403, reason: "Forbidden", message: "no" });
    const items = page.names.map((name) => ({ metadata: { name, namespace: "shop" } }));
    return { items, metadata: { continue: page.next } };
  };
  const resources = ["pods", "secrets", "events"].map((resource) => ({
    group: "",
    version: "v1",
    resource,
    kind: resource,
    namespaced: true,
    shortNames: [],
  }));
  return {
    calls: { withoutWarnings: () => ({ json }) },
    resources: { listableResources: () => resources },
    namespace: "shop",
    clock: new VirtualClock(),
  } as unknown as ObjectSession; // The parts that the index uses.
}

async function search(
  index: NameIndex,
  session: ObjectSession,
  text: string,
): Promise<SearchResult> {
  await expect.poll(() => index.search({ text }, session).isLoading).toBe(false);
  return index.search({ text }, session);
}

it("NameIndex says which types the user may not list, or only in one namespace", async () => {
  const session = sessionOf((path) =>
    path.startsWith("/api/v1/namespaces/shop/pods") ? { names: ["web"] } : undefined,
  );
  expect(await search(new NameIndex(), session, "web")).toMatchObject({
    objects: [{ type: "pods", namespace: "shop", name: "web" }],
    gaps: ["secrets: forbidden", "pods: only the namespace shop"],
  });
});

it("NameIndex reads the names again for an empty text, and not for each letter", async () => {
  let names = ["web-1"];
  const session = sessionOf((path) => ({ names: path.includes("pods") ? names : [] }));
  const index = new NameIndex();
  await search(index, session, "w");
  names = ["web-2"];
  expect((await search(index, session, "we")).objects).toMatchObject([{ name: "web-1" }]);
  index.search({ text: "" }, session);
  expect((await search(index, session, "we")).objects).toMatchObject([{ name: "web-2" }]);
});

it("NameIndex stops reading at its limit, and says so", async () => {
  const names = Array.from({ length: MAX_NAMES / 4 }, () => "web");
  const session = sessionOf((path) =>
    path.includes("pods") ? { names, next: "more" } : { names: [] },
  );
  expect((await search(new NameIndex(), session, "web")).gaps).toEqual(["pods: too many objects"]);
});
