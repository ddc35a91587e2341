import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { REQUEST_TYPES, type RequestKind } from "../apply/request-types.ts";
import { PutRequest } from "../gen/rpc.ts";
import { InternalRequest, RequestBatch, Requester } from "../gen/store.ts";
import { encodeBatch } from "./request-batch.ts";

describe("encodeBatch()", () => {
  it("writes the same bytes as the generated codec for every request type", () => {
    const kinds = Object.keys(REQUEST_TYPES) as RequestKind[];
    const origin = { memberId: 0xfedcba9876543210n, firstSequence: 2 ** 40 + 1 };
    // The requests have only default values, so each one encodes to no bytes.
    const requester = { user: "a".repeat(200), authRevision: 7, isMember: false };
    const requests = kinds.map((kind, i) => ({
      kind,
      body: new Uint8Array(0),
      requester: i % 2 === 0 ? Requester.encode(requester) : undefined,
    }));
    const expected = kinds.map((kind, i) =>
      InternalRequest.create({
        requester: i % 2 === 0 ? requester : undefined,
        // The cast is safe, because `value` has the type that belongs to `kind`.
        request: {
          kind,
          value: REQUEST_TYPES[kind].message.create(),
        } as InternalRequest["request"],
      }),
    );
    expect(RequestBatch.decode(encodeBatch(origin, requests))).toEqual({
      ...origin,
      requests: expected,
    });
  });

  it("writes bodies of any length", async () => {
    const lengths = fc.oneof(
      fc.nat(300),
      fc.integer({ min: 16_300, max: 16_500 }),
      fc.integer({ min: 2_097_000, max: 2_097_300 }),
    );
    await fc.assert(
      fc.property(fc.array(lengths, { maxLength: 4 }), (sizes) => {
        const puts = sizes.map((size) => PutRequest.create({ value: new Uint8Array(size) }));
        const requests = puts.map((put) => ({
          kind: "put" as const,
          body: PutRequest.encode(put),
          requester: undefined,
        }));
        const batch = encodeBatch({ memberId: 1n, firstSequence: 0 }, requests);
        const values = RequestBatch.decode(batch).requests.map(({ request }) =>
          request?.kind === "put" ? request.value.value.length : -1,
        );
        expect(values).toEqual(sizes);
      }),
      { numRuns: 50 },
    );
  });
});
