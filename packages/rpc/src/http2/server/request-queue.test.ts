import { describe, expect, it, vi } from "vitest";
import { HealthCheckRequest } from "../../gen/health.ts";
import { RequestQueue } from "./request-queue.ts";

const encodeRequest = (service: string): Uint8Array =>
  HealthCheckRequest.encode(HealthCheckRequest.create({ service }));

function queue(onTaken: () => void = () => {}): RequestQueue<HealthCheckRequest> {
  return new RequestQueue(HealthCheckRequest, onTaken);
}

async function collectServices(requests: AsyncIterable<HealthCheckRequest>): Promise<string[]> {
  const all: string[] = [];
  for await (const { service } of requests) all.push(service);
  return all;
}

describe("RequestQueue", () => {
  it("returns requests in order, whether they arrive before or after the read", async () => {
    const requests = queue();
    requests.push(encodeRequest("a"));
    requests.push(encodeRequest("b"));
    const all = collectServices(requests);
    await new Promise((resolve) => setImmediate(resolve));
    requests.push(encodeRequest("c"));
    requests.end();
    expect(await all).toEqual(["a", "b", "c"]);
  });

  it("stores copies of requests, counts them, and reports when they are consumed", async () => {
    const onTaken = vi.fn<() => void>();
    const requests = queue(onTaken);
    const chunk = Buffer.from(encodeRequest("abc"));
    requests.push(chunk);
    chunk.fill(0);
    expect(requests.unreadBytes).toBeGreaterThan(5);
    expect(onTaken).not.toHaveBeenCalled();
    expect(await requests.next()).toMatchObject({ value: { service: "abc" } });
    expect(requests.unreadBytes).toBe(0);
    expect(onTaken).toHaveBeenCalledTimes(1);
  });

  it("fail() drops queued requests, and rejects current and later reads", async () => {
    const requests = queue();
    const reading = requests.next();
    requests.fail(new Error("cancelled"));
    await expect(reading).rejects.toThrow("cancelled");
    await expect(requests.next()).rejects.toThrow("cancelled");
    const other = queue();
    other.push(encodeRequest("a"));
    other.fail(new Error("cancelled"));
    expect(other.unreadBytes).toBe(0);
    await expect(other.next()).rejects.toThrow("cancelled");
  });

  it("rejects with the decoding error of a request, and then ends", async () => {
    const requests = queue();
    requests.push(Uint8Array.of(0x0a, 0x7f));
    requests.push(encodeRequest("a"));
    await expect(requests.next()).rejects.toThrow("Cannot decode grpc.health.v1");
    expect(await requests.next()).toEqual({ done: true, value: undefined });
  });

  it("counts new requests as unread after the handler stops iterating", async () => {
    const requests = queue();
    requests.push(encodeRequest("a"));
    for await (const _ of requests) break;
    requests.push(encodeRequest("b"));
    expect(requests.unreadBytes).toBeGreaterThan(3);
    expect(await requests.next()).toEqual({ done: true, value: undefined });
  });
});
