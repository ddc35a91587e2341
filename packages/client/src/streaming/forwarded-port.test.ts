import { duplexPair } from "node:stream";
import { expect, it } from "vitest";
import { openForwardedPort } from "./forwarded-port.ts";
import { SpdyConnection, type SpdyStream } from "./spdy/spdy-connection.ts";

it.each([
  ["ends the data at once", (data: SpdyStream | undefined) => data?.end()],
  ["closes the data at once", (data: SpdyStream | undefined) => data?.destroy()],
])("fails if the pod reports an error and %s", async (_, end) => {
  const [near, far] = duplexPair();
  const streams: SpdyStream[] = [];
  const onStream = (stream: SpdyStream): void => {
    streams.push(stream);
    if (streams.length < 2) return;
    far.cork(); // All frames arrive together.
    streams[0]?.end("connection refused");
    end(streams[1]);
    setImmediate(() => far.uncork());
  };
  expect(new SpdyConnection(far, { role: "server", onStream })).toBeDefined();
  const connection = new SpdyConnection(near, { role: "client" });
  const { data, failure } = openForwardedPort(connection, { port: 81, id: 0 });
  await expect(data.toArray()).rejects.toThrow("connection refused");
  connection.close();
  near.destroy();
  expect(await failure).toBe("connection refused");
});

it.each(["connection refused", ""])(
  "waits for the error %j if the pod ends the data stream first",
  async (text) => {
    const [near, far] = duplexPair();
    const streams: SpdyStream[] = [];
    const onStream = (stream: SpdyStream): void => {
      if (streams.push(stream) < 2) return;
      stream.end(() => setImmediate(() => streams[0]?.end(text)));
    };
    expect(new SpdyConnection(far, { role: "server", onStream })).toBeDefined();
    const connection = new SpdyConnection(near, { role: "client" });
    const { data } = openForwardedPort(connection, { port: 81, id: 0 });
    const outcome = await data.toArray().catch((error: unknown) => error);
    expect(outcome).toEqual(text === "" ? [] : new Error(text));
    connection.close();
    near.destroy();
  },
);
