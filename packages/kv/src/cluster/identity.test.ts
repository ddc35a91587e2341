import { describe, expect, it } from "vitest";
import { loadStoreConfig } from "../config/load-store-config.ts";
import { deriveIdentity, idText } from "./identity.ts";

function identityOf(...args: string[]) {
  const loaded = loadStoreConfig(args, {});
  if (loaded.kind !== "config") throw new Error(JSON.stringify(loaded));
  return deriveIdentity(loaded.config);
}

describe("deriveIdentity()", () => {
  it("computes the same IDs as etcd 3.4.23 for the same flags", () => {
    const identity = identityOf(
      "--initial-cluster=default=http://127.0.0.1:23792",
      "--initial-advertise-peer-urls=http://127.0.0.1:23792",
    );
    expect(idText(identity.memberId)).toBe("bac7efc361f1457e");
    expect(idText(identity.clusterId)).toBe("6c438ba6ce8a0f60");
  });

  it("keeps the IDs when the members switch to TLS", () => {
    const of = (scheme: string) =>
      identityOf(
        "--name=a",
        `--initial-cluster=a=${scheme}://h:1,b=${scheme}://h:2`,
        `--initial-advertise-peer-urls=${scheme}://h:1`,
      );
    const [plain, secure] = [of("http"), of("https")];
    expect(secure.clusterId).toBe(plain.clusterId);
    expect(secure.members.map(({ id }) => id)).toEqual(plain.members.map(({ id }) => id));
    expect(secure.members[0]?.peerUrls).toEqual([expect.stringMatching(/^https:/)]);
  });

  it("gives all members the same cluster ID, which depends on the cluster token", () => {
    const cluster = "--initial-cluster=a=http://h:1,b=http://h:2,c=http://h:3";
    const a = identityOf("--name=a", cluster, "--initial-advertise-peer-urls=http://h:1");
    const b = identityOf("--name=b", cluster, "--initial-advertise-peer-urls=http://h:2");
    expect(a.clusterId).toBe(b.clusterId);
    expect(a.members).toEqual(b.members);
    expect(a.memberId).not.toBe(b.memberId);
    const other = identityOf(
      "--name=a",
      cluster,
      "--initial-advertise-peer-urls=http://h:1",
      "--initial-cluster-token=other",
    );
    expect(other.clusterId).not.toBe(a.clusterId);
    expect(other.memberId).not.toBe(a.memberId);
  });
});
