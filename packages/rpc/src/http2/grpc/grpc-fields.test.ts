import { describe, expect, it } from "vitest";
import { RpcError, StatusCode } from "../../status.ts";
import { metadataOf, parseRequestHead, parseTimeout } from "../server/request-head.ts";
import { errorTrailers, percentEncode, trailersOnly } from "../server/response-fields.ts";
import { fieldsOf } from "../testing/raw-peer.ts";

const HEAD = { ":method": "POST", ":path": "/a.B/C", "content-type": "application/grpc" };

describe("parseRequestHead()", () => {
  it("accepts only gRPC content types", () => {
    const head = (type: string): unknown =>
      parseRequestHead(fieldsOf({ ...HEAD, "content-type": type }));
    const expected = {
      path: "/a.B/C",
      timeoutMs: undefined,
      encoding: "identity",
      acceptsGzip: false,
    };
    expect(head("application/grpc")).toEqual(expected);
    expect(head("application/grpc+proto")).toEqual(expected);
    expect(head("application/grpc; charset=utf-8")).toEqual(expected);
    expect(head("application/grpc-web")).toEqual({ httpStatus: "415" });
    expect(head("text/plain")).toEqual({ httpStatus: "415" });
  });

  it("accepts only POST", () => {
    expect(parseRequestHead(fieldsOf({ ...HEAD, ":method": "GET" }))).toEqual({
      httpStatus: "405",
    });
  });

  it("reads grpc-timeout in every unit", () => {
    const units = ["2H", "2M", "2S", "2m", "2000u", "2000000n"].map(parseTimeout);
    expect(units).toEqual([7_200_000, 120_000, 2_000, 2, 2, 2]);
    expect(["", "5", "m", "123456789m", "1.5S", "1x"].map(parseTimeout)).toEqual(
      Array.from({ length: 6 }, () => undefined),
    );
    const head = parseRequestHead(fieldsOf({ ...HEAD, "grpc-timeout": "50m" }));
    expect(head).toMatchObject({ path: "/a.B/C", timeoutMs: 50 });
  });
});

describe("metadataOf()", () => {
  it("omits reserved fields, joins repeated fields and pads binary fields", () => {
    const fields = [
      ...fieldsOf({ ...HEAD, te: "trailers", "grpc-timeout": "1S", token: "x", "a-bin": "AQ" }),
      { name: "token", value: "y" },
    ];
    expect(metadataOf(fields)).toEqual({ token: "x,y", "a-bin": "AQ==" });
  });
});

describe("errorTrailers()", () => {
  it("contains the status, the message and the error's own trailers", () => {
    const error = new RpcError(StatusCode.notFound, "50% ∂\n", { trailers: { "a-bin": "AQ==" } });
    expect(errorTrailers(error)).toEqual(
      fieldsOf({ "grpc-status": "5", "grpc-message": "50%25 %E2%88%82%0A", "a-bin": "AQ==" }),
    );
    expect(trailersOnly(error)[0]).toEqual({ name: ":status", value: "200" });
  });

  it("reports an internal error if the error's trailers are not valid fields", () => {
    for (const trailers of [{ A: "b" }, { a: "∂" }, { a: "b\n" }, { ":path": "/" }]) {
      const fields = errorTrailers(new RpcError(StatusCode.notFound, "gone", { trailers }));
      expect(fields.map(({ name }) => name)).toEqual(["grpc-status", "grpc-message"]);
      expect(fields[0]?.value).toBe(String(StatusCode.internal));
    }
  });

  it("percentEncode() leaves no surrounding white space", () => {
    expect(percentEncode(" a b ")).toBe("%20a b%20");
  });
});
