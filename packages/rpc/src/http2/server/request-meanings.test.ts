import { describe, expect, it } from "vitest";
import { HealthService } from "../../gen/health.ts";
import { StatusCode } from "../../status.ts";
import { GET } from "../testing/raw-client.ts";
import { fieldsOf } from "../testing/raw-peer.ts";
import { RequestRouteCache } from "./request-meanings.ts";

const { check } = HealthService.methods;
const handler = (): unknown => ({ status: 1 });
const HEAD = { ":method": "POST", ":path": check.path, "content-type": "application/grpc" };

function createRouteCache(): RequestRouteCache {
  return new RequestRouteCache(new Map([[check.path, { method: check, handler }]]));
}

describe("RequestRouteCache.of()", () => {
  it("finds method and handler of a call", () => {
    const fields = fieldsOf({ ...HEAD, "grpc-timeout": "5S" });
    expect(createRouteCache().of(fields)).toMatchObject({
      kind: "call",
      call: { method: check, handler, head: { timeoutMs: 5_000 } },
    });
  });

  it("caches the result for each header list, and evicts old entries", () => {
    const all = createRouteCache();
    const lists = Array.from({ length: 100 }, () => fieldsOf(HEAD));
    const [first = [], second = []] = lists;
    const [one, two] = [all.of(first), all.of(second)];
    expect([all.of(first), all.of(second)].map((again, i) => again === [one, two][i])).toEqual([
      true,
      true,
    ]);
    for (const list of lists) all.of(list);
    expect(all.of(first)).not.toBe(one);
    expect(all.of(first)).toEqual(one);
  });

  it("rejects unknown methods and encodings, and passes on non-gRPC requests", () => {
    const unimplemented = { kind: "refused", error: { code: StatusCode.unimplemented } };
    expect(createRouteCache().of(fieldsOf({ ...HEAD, ":path": "/a.B/C" }))).toMatchObject(
      unimplemented,
    );
    const encoded = fieldsOf({ ...HEAD, "grpc-encoding": "br" });
    expect(createRouteCache().of(encoded)).toMatchObject(unimplemented);
    expect(createRouteCache().of(GET)).toMatchObject({ kind: "http", head: { httpStatus: "405" } });
  });
});
