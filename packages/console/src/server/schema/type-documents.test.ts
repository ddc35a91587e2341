import { ApiError } from "@sagong/api";
import { VirtualClock } from "@sagong/base";
import type { ObjectSession } from "@sagong/client/objects";
import { describe, expect, it } from "vitest";
import { TypeDocuments } from "./type-documents.ts";

const APPS = { group: "apps", version: "v1" };

function createDocuments(answer: () => Promise<unknown>) {
  const asked: string[] = [];
  const clock = new VirtualClock();
  const json = ({ path }: { readonly path: string }): Promise<unknown> => {
    asked.push(path);
    return answer();
  };
  const session = { clock, calls: { json } } as unknown as ObjectSession; // The parts that are used.
  return { asked, clock, documents: new TypeDocuments(session) };
}

describe("TypeDocuments", () => {
  it("caches the types of a group and version for five minutes", async () => {
    const components = { schemas: {} };
    const { asked, clock, documents } = createDocuments(() =>
      Promise.resolve({ paths: {}, components }),
    );
    await Promise.all([documents.read(APPS), documents.read(APPS)]);
    expect(await documents.read(APPS)).toEqual({ components });
    expect(asked).toEqual(["/openapi/v3/apis/apps/v1"]);
    await documents.read({ group: "", version: "v1" });
    expect(asked).toEqual(["/openapi/v3/apis/apps/v1", "/openapi/v3/api/v1"]);
    clock.advance(5 * 60_000);
    await documents.read(APPS);
    expect(asked).toHaveLength(3);
  });

  it("returns no types if the document is forbidden, and retries after other errors", async () => {
    const { documents } = createDocuments(() => Promise.reject(new ApiError("Forbidden", "no")));
    expect(await documents.read(APPS)).toEqual({});
    const failing = createDocuments(() => Promise.reject(new Error("connection lost")));
    await expect(failing.documents.read(APPS)).rejects.toThrow("connection lost");
    await expect(failing.documents.read(APPS)).rejects.toThrow("connection lost");
    expect(failing.asked).toHaveLength(2);
  });
});
