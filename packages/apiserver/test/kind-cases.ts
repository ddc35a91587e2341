/**
 * Common tests for all kinds, from a table of cases:
 *
 * - a valid object and its table row,
 * - invalid objects with Kubernetes' error messages,
 * - forbidden changes,
 * - separate writes of the status,
 * - objects that lack any one field, which must never cause an internal error.
 */
import { isRecord } from "@sagong/base";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Answer, at, openServer, type ServerFixture, type Tree } from "./fixture.ts";

export interface KindCase {
  /** Path of the collection. */
  readonly path: string;
  /** The object needs `metadata` only for labels and similar fields. */
  readonly object: Tree & { readonly metadata?: Tree };
  /** Default: "valid". */
  readonly name?: string;
  /** Fields that the server adds or changes. */
  readonly filled?: Tree;
  /** Table row as in `kubectl get -o wide`, without Name and Age. */
  readonly row: readonly unknown[];
  readonly warning?: string;
  /** Changes that make the valid object invalid, each with its error message. */
  readonly refused: readonly (readonly [change: Tree, message: string])[];
  /** Forbidden changes of the existing object, each with its error message. */
  readonly fixed?: readonly (readonly [change: Tree, message: string])[];
  /** A status to write separately. The write must not change anything else. */
  readonly status?: Tree;
  /** Set if writes of the whole object also change the status. */
  readonly isStatusOpen?: true;
}

const TABLE = { accept: "application/json;as=Table;v=v1;g=meta.k8s.io" };
const MERGE = { "content-type": "application/merge-patch+json" };

export function testKinds(cases: readonly KindCase[]): void {
  let server: ServerFixture;
  beforeAll(async () => {
    server = await openServer();
  });
  afterAll(() => server.close());

  const send = (method: string, path: string, body?: unknown): Promise<Answer> =>
    server.send({ method, path, body });
  const patch = (path: string, body: Tree): Promise<Answer> =>
    server.send({ method: "PATCH", path, headers: MERGE, body: JSON.stringify(body) });

  describe.each(cases.map((one) => [one.path.split("/").at(-1) ?? "", one] as const))(
    "%s",
    (_name, { path, object, name = "valid", row, refused, fixed = [], status, ...more }) => {
      const named: Tree = { ...object, metadata: { ...object.metadata, name } };
      const own = `${path}/${name}`;

      it("are accepted, defaulted and displayed", async () => {
        const made = await send("POST", path, named);
        expect(made.json()).toMatchObject(more.filled ?? object);
        expect(made.status).toBe(201);
        expect(made.headers["warning"] ?? "").toContain(more.warning ?? "");
        const answer = await server.send({ path: own, headers: TABLE });
        const columns = at(answer.json(), "columnDefinitions") as readonly Tree[]; // Format of a Table.
        const cells = at(answer.json(), "rows.0.cells") as readonly unknown[]; // Format of a Table.
        const shown = cells.filter(
          (_cell, i) => !["Name", "Age", "Created At"].includes(String(columns[i]?.["name"])),
        );
        expect(shown).toEqual(row);
      });

      it.each(withMessageFirst(refused))("are refused: %s", async (message, change) => {
        const answer = await send(
          "POST",
          path,
          applyMergePatch({ ...named, metadata: { name } }, change),
        );
        expect(at(answer.json(), "message")).toContain(message);
        expect(answer.status).toBe(422);
      });

      it.each(withMessageFirst(fixed))("have immutable fields: %s", async (message, change) => {
        const answer = await patch(own, change);
        expect(at(answer.json(), "message")).toContain(message);
        expect(answer.status).toBe(422);
      });

      it.each(status ? [status] : [])(
        "have a status that only the status subresource can write: %j",
        async (status) => {
          const before = (await send("GET", own)).json();
          const answer = (await patch(`${own}/status`, { status, spec: null })).json();
          expect(answer["status"]).toMatchObject(status ?? {});
          expect(answer["spec"]).toEqual(before["spec"]);
          expect(at(answer, "metadata.generation")).toBe(at(before, "metadata.generation"));
          const kept = (await patch(own, { status: null })).json();
          expect(kept["status"]).toMatchObject((more.isStatusOpen ? {} : status) ?? {});
        },
      );

      it("cause no server error if any field is missing", async () => {
        for (const partial of variantsMissingOneField({
          ...object,
          metadata: object.metadata ?? {},
        })) {
          const metadata = { ...(partial["metadata"] as Tree | undefined), name }; // Metadata is an object.
          const answer = await server.send({
            method: "POST",
            path: `${path}?dryRun=All`,
            body: { ...partial, metadata },
          });
          expect([answer.status, answer.text]).not.toEqual([500, expect.anything()]);
          const changed = await send("PUT", `${own}?dryRun=All`, { ...partial, metadata });
          expect([changed.status, changed.text]).not.toEqual([500, expect.anything()]);
        }
      });

      it("can be listed and deleted", async () => {
        expect(at((await send("GET", path)).json(), "items.0.metadata.name")).toBe(name);
        const deleted = await send("DELETE", `${own}?propagationPolicy=Background`);
        expect(deleted.status).toBe(200);
        // Protected objects wait for their controller, which does not run here.
        if ((await send("GET", own)).status === 200)
          await patch(own, { metadata: { finalizers: null } });
        expect((await send("GET", own)).status).toBe(404);
      });
    },
  );
}

/** Puts the messages first, because they are part of the tests' names. */
function withMessageFirst(
  changes: KindCase["refused"],
): (readonly [message: string, change: Tree])[] {
  return changes.map(([change, message]) => [message, change]);
}

/** Applies a JSON merge patch (RFC 7396). */
function applyMergePatch(target: unknown, change: unknown): unknown {
  if (!isRecord(change)) return change;
  const result: Record<string, unknown> = isRecord(target) ? { ...target } : {};
  for (const [key, value] of Object.entries(change)) {
    if (value === null) delete result[key];
    else result[key] = applyMergePatch(result[key], value);
  }
  return result;
}

/** Returns variants of the object. In each variant, one field at any depth is missing or empty. */
function variantsMissingOneField(value: unknown): Tree[] {
  return variants(value).filter(isRecord);
}

function variants(value: unknown): unknown[] {
  if (Array.isArray(value)) {
    // The items of a list are similar, so only the first one is changed.
    const [first, ...rest]: readonly unknown[] = value;
    return variants(first).map((one) => [one, ...rest]);
  }
  if (!isRecord(value)) return [];
  return Object.entries(value).flatMap(([key, inner]) => {
    const { [key]: _without, ...rest } = value;
    const empty = Array.isArray(inner) ? [[], [{}]] : isRecord(inner) ? [{}] : [];
    const inside = [...empty, ...variants(inner)].map((one) => ({ ...value, [key]: one }));
    return [rest, ...inside];
  });
}
