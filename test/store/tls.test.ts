/**
 * TLS as an etcd operator configures it. Sagong members and the original etcd get the same files
 * and flags. Their clients must be accepted or refused alike.
 */
import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "@sagong/base/testing";
import { testAuthority } from "@sagong/rpc/testing";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { EtcdProcess } from "../support/etcd-process.ts";
import { type Flags, StoreProcess } from "../support/store-process.ts";
import { findTool } from "../support/tools.ts";
import { SAGONG } from "../support/sagong-program.ts";

const etcd = findTool("etcd") ?? "";
const etcdctl = findTool("etcdctl") ?? "";

const dir = mkdtempSync(join(tmpdir(), "sagong-tls-"));
const path = (name: string): string => join(dir, name);
const original = new EtcdProcess();
const started: StoreProcess[] = [];

const OPERATORS_FLAGS: Flags = {
  "cert-file": path("member.pem"),
  "key-file": path("member-key.pem"),
  "client-cert-auth": "true",
  "trusted-ca-file": path("ca.pem"),
  "client-crl-file": path("revoked.crl"),
  "client-cert-allowed-hostname": "alice.example",
  "cipher-suites":
    "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
  "peer-cert-file": path("member.pem"),
  "peer-key-file": path("member-key.pem"),
  "peer-client-cert-auth": "true",
  "peer-trusted-ca-file": path("ca.pem"),
  "peer-cert-allowed-cn": "member",
};

beforeAll(() => {
  const authority = testAuthority();
  const others = testAuthority("others");
  const names = ["alice.example"];
  const people = {
    member: authority.issue({ commonName: "member", names, addresses: ["127.0.0.1"] }),
    alice: authority.issue({ commonName: "alice", names }),
    revoked: authority.issue({ commonName: "revoked", names }),
    bob: authority.issue({ commonName: "bob", names: ["bob.example"] }),
    stranger: others.issue({ commonName: "alice", names }),
  };
  writeFileSync(path("ca.pem"), authority.ca);
  writeFileSync(path("revoked.crl"), authority.revoke(people.revoked));
  for (const [name, { cert, key }] of Object.entries(people)) {
    writeFileSync(path(`${name}.pem`), cert);
    writeFileSync(path(`${name}-key.pem`), key);
  }
});

afterAll(async () => {
  await Promise.all([original.stop(), ...started.map((member) => member.end("SIGTERM"))]);
  rmSync(dir, { recursive: true, force: true });
});

/** Starts two members that use TLS for each other and for clients. */
async function startMembers(flags: Flags): Promise<readonly string[]> {
  const urls = (await freePorts(4)).map((port) => `https://127.0.0.1:${port}`);
  const [client1 = "", peer1 = "", client2 = "", peer2 = ""] = urls;
  const members = [
    { name: "m1", client: client1, peer: peer1 },
    { name: "m2", client: client2, peer: peer2 },
  ].map(
    ({ name, client, peer }) =>
      new StoreProcess(name, client, {
        name,
        "data-dir": path(`${started.length}-${name}`),
        "listen-client-urls": client,
        "advertise-client-urls": client,
        "listen-peer-urls": peer,
        "initial-advertise-peer-urls": peer,
        "initial-cluster": `m1=${peer1},m2=${peer2}`,
        ...flags,
      }),
  );
  started.push(...members);
  await Promise.all(members.map((member) => member.start()));
  return [client1, client2];
}

/** Output of the program, or a note that it failed. */
function run(program: string, args: readonly string[]): Promise<string> {
  const env = { ...process.env, ETCDCTL_API: "3" };
  return new Promise((resolve) => {
    execFile(program, args, { env }, (error, stdout) => resolve(error ? "refused" : stdout.trim()));
  });
}

const ofPerson = (name: string): readonly string[] =>
  name === "" ? [] : [`--cert=${path(`${name}.pem`)}`, `--key=${path(`${name}-key.pem`)}`];

describe.skipIf(etcd === "" || etcdctl === "")(
  "TLS with the operator's certificates (skipped: needs etcd)",
  () => {
    it("accepts the same clients as etcd does, tested with etcdctl, sagong kv and curl", async () => {
      const [first = "", second = ""] = await startMembers(OPERATORS_FLAGS);
      await original.start(etcd, (endpoint) => [
        `--listen-client-urls=http://${endpoint},https://${endpoint}`,
        ...Object.entries(OPERATORS_FLAGS).map(([flag, value]) => `--${flag}=${value}`),
      ]);
      const theirs = `https://${original.endpoint}`;
      const at = (url: string, person: string): readonly string[] => [
        `--endpoints=${url}`,
        `--cacert=${path("ca.pem")}`,
        ...ofPerson(person),
      ];
      for (const url of [first, theirs]) {
        const put = [...at(url, "alice"), "--command-timeout=20s", "put", "greeting", "hello"];
        expect(await run(etcdctl, put)).toBe("OK");
      }
      const get = ["--command-timeout=3s", "get", "greeting", "--print-value-only"];
      const seen = await Promise.all(
        ["bob", "revoked", "stranger", ""].map(async (person) => [
          await run(etcdctl, [...at(theirs, person), ...get]),
          await run(etcdctl, [...at(first, person), ...get]),
        ]),
      );
      expect(seen).toEqual(Array.from({ length: 4 }, () => ["refused", "refused"]));
      const patient = ["--command-timeout=20s", "get", "greeting", "--print-value-only"];
      const unverified = [
        `--endpoints=${second}`,
        ...ofPerson("alice"),
        "--insecure-skip-tls-verify",
      ];
      for (const args of [at(second, "alice"), unverified]) {
        expect(await run(etcdctl, [...args, ...patient])).toBe("hello");
        expect(await run(process.execPath, [SAGONG, "kv", ...args, ...patient])).toBe("hello");
      }
      const curl = ["--silent", "--fail", "--cacert", path("ca.pem"), `${first}/health`];
      const alice = ["--cert", path("alice.pem"), "--key", path("alice-key.pem")];
      expect(await run("curl", [...curl, ...alice])).toContain('"health":"true"');
      expect(await run("curl", curl)).toBe("refused");
    });

    it("generates client and peer certificates on request", async () => {
      const [first = "", second = ""] = await startMembers({
        "auto-tls": "true",
        "peer-auto-tls": "true",
      });
      const to = (url: string): readonly string[] => [
        `--endpoints=${url}`,
        "--insecure-skip-tls-verify",
        "--insecure-transport=false", // etcdctl 3.4 needs this flag to skip the verification.
        "--command-timeout=20s",
      ];
      expect(await run(etcdctl, [...to(first), "put", "greeting", "hello"])).toBe("OK");
      expect(await run(etcdctl, [...to(second), "get", "greeting", "--print-value-only"])).toBe(
        "hello",
      );
      const made = started.find(({ endpoint }) => endpoint === first)?.dataDir ?? "";
      const known = ["--cacert", join(made, "fixtures/client/cert.pem"), `${first}/version`];
      expect(await run("curl", ["--silent", "--fail", ...known])).toContain("etcdserver");
    });
  },
);

describe.skipIf(etcdctl === "" || !existsSync("/usr/lib/python3/dist-packages/etcd3"))(
  "python-etcd3 (skipped: needs etcdctl and python3-etcd3)",
  () => {
    it("logs in with a password over TLS, where it sends its token twice", async () => {
      const files = { "cert-file": path("member.pem"), "key-file": path("member-key.pem") };
      const [url = ""] = await startMembers({ ...files, "peer-auto-tls": "true" });
      const flags = [`--endpoints=${url}`, `--cacert=${path("ca.pem")}`, "--command-timeout=20s"];
      for (const words of ["user add root:secret", "user grant-role root root", "auth enable"]) {
        expect(await run(etcdctl, [...flags, ...words.split(" ")])).not.toBe("refused");
      }
      const program = [
        "import etcd3, sys",
        "store = etcd3.client('127.0.0.1', sys.argv[1], sys.argv[2], user='root', password='secret')",
        "events, cancel = store.watch('greeting')",
        "store.put('greeting', 'hello')",
        "print(next(events).value.decode())",
      ].join("\n");
      const args = ["-c", program, new URL(url).port, path("ca.pem")];
      expect(await run("/usr/bin/python3", args)).toBe("hello");
    });
  },
);
