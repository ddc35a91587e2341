import { realClock } from "@sagong/base/real";
import { createMemoryChannel, RpcError, StatusCode } from "@sagong/rpc";
import { describe, expect, it } from "vitest";
import { Endpoints } from "./endpoints.ts";

const clock = realClock();
const connect = () => createMemoryChannel([], { clock });

it("call() repeats a write that a change of permissions has overtaken", async () => {
  const errors = [
    new RpcError(StatusCode.invalidArgument, "etcdserver: revision of auth store is old"),
  ];
  const write = async () => (errors.length > 0 ? Promise.reject(errors.pop()) : "written");
  const ends = new Endpoints(["http://a"], { clock, connect });
  expect(await ends.call("not-sent", {}, write)).toBe("written");
});

describe("replace()", () => {
  it("keeps the current endpoint if it is still listed, and otherwise notifies the streams", () => {
    const ends = new Endpoints(["http://a"], { clock, connect });
    const { current } = ends;
    let moves = 0;
    ends.onPreferred(() => void moves++);
    expect(ends.replace(["http://b", "http://a"])).toEqual(["http://b", "http://a"]);
    expect([ends.current === current, moves]).toEqual([true, 0]);
    ends.replace(["http://b"]);
    expect([ends.current === current, moves]).toEqual([false, 1]);
  });

  it("never switches from TLS to plain-text endpoints", () => {
    const ends = new Endpoints(["https://a"], { clock, connect });
    expect(ends.replace(["http://b", "https://c"])).toEqual(["https://c"]);
    expect(ends.replace(["http://b"])).toEqual(["https://c"]);
    expect(ends.all).toHaveLength(1);
  });

  it("changes nothing if the client was created with channels", () => {
    const channel = connect();
    const ends = new Endpoints([channel], { clock, connect });
    expect(ends.replace(["http://b"])).toEqual([]);
    expect(ends.all).toEqual([channel]);
  });
});
