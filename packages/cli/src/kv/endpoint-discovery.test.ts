import { describe, expect, it } from "vitest";
import { discoverEndpoints } from "./endpoint-discovery.ts";

const records = { priority: 0, weight: 0 };

describe("discoverEndpoints", () => {
  it("returns TLS endpoints before plain-text endpoints", async () => {
    const asked: string[] = [];
    const urls = await discoverEndpoints({ domain: "example.org", serviceName: "blue" }, (name) => {
      asked.push(name);
      const port = name.includes("-ssl-") ? 2379 : 2380;
      return Promise.resolve([{ ...records, name: "a.example.org.", port }]);
    });
    expect(asked).toEqual([
      "_etcd-client-ssl-blue._tcp.example.org",
      "_etcd-client-blue._tcp.example.org",
    ]);
    expect(urls).toEqual(["https://a.example.org:2379", "http://a.example.org:2380"]);
  });

  it("needs only one of the two SRV records, and reports two errors if neither exists", async () => {
    const one = await discoverEndpoints({ domain: "x", serviceName: "" }, (name) =>
      name.includes("ssl")
        ? Promise.reject(new Error("ENOTFOUND"))
        : Promise.resolve([{ ...records, name: "b", port: 1 }]),
    );
    expect(one).toEqual(["http://b:1"]);
    const none = discoverEndpoints({ domain: "x", serviceName: "" }, () =>
      Promise.reject(new Error("ENOTFOUND")),
    );
    await expect(none).rejects.toThrow(
      '--discovery-srv "x" has no endpoints: ENOTFOUND and ENOTFOUND',
    );
  });
});
