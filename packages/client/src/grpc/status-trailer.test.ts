import { ApiError, invalid, notFound, REASON_CODES, type StatusReason } from "@sagong/api";
import { RpcError, StatusCode } from "@sagong/rpc";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { apiErrorOf, STATUS_TRAILER, toRpcError } from "./status-trailer.ts";

const REASONS = Object.keys(REASON_CODES) as StatusReason[]; // The keys of this table.

describe("toRpcError(), apiErrorOf()", () => {
  it("apiErrorOf() recovers the original API error, for any text", async () => {
    await fc.assert(
      fc.property(
        fc.constantFrom(...REASONS),
        fc.string({ unit: "grapheme", maxLength: 200 }),
        fc.option(fc.record({ name: fc.string({ unit: "grapheme", maxLength: 60 }) }), {
          nil: undefined,
        }),
        (reason, message, details) => {
          const sent = new ApiError(reason, message || "-", details);
          expect(apiErrorOf(toRpcError(sent))).toEqual(sent);
        },
      ),
    );
  });

  it("toRpcError() maps an API error to the closest gRPC code", () => {
    expect(toRpcError(notFound({ group: "", resource: "pods" }, "a"))).toMatchObject({
      code: StatusCode.notFound,
      message: 'pods "a" not found',
    });
  });

  it("toRpcError() drops causes that would make the trailer too large", () => {
    const causes = Array.from({ length: 2_000 }, (_, i) => ({
      reason: "FieldValueInvalid",
      field: `spec.containers[${i}].name`,
      message: "Invalid value: 사공",
    }));
    const error = toRpcError(invalid({ group: "", kind: "Pod" }, "a", causes));
    expect(error.trailers[STATUS_TRAILER]?.length).toBeLessThan(8 * 1024);
    const got = apiErrorOf(error);
    expect(got).toMatchObject({ reason: "Invalid", code: 422 });
    expect(got?.message).toMatch(/^Pod "a" is invalid: .*…$/);
    expect(got?.details?.causes?.[0]).toEqual(causes[0]);
    expect(got?.details?.causes?.length).toBeGreaterThan(10);
  });

  it("apiErrorOf() ignores errors that are not API errors", () => {
    expect(apiErrorOf(new RpcError(StatusCode.unavailable, "no connection"))).toBeUndefined();
    const trailers = { [STATUS_TRAILER]: Buffer.from("{broken").toString("base64") };
    expect(apiErrorOf(new RpcError(StatusCode.internal, "x", { trailers }))).toBeUndefined();
  });
});
