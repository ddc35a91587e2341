/** Tests signing in over time. `test/kubernetes/kubeconfig` compares single requests with kubectl's. */
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import type { TLSSocket } from "node:tls";
import { VirtualClock } from "@sagong/base";
import { testAuthority } from "@sagong/rpc/testing";
import { expect, it, onTestFinished, vi } from "vitest";
import { findKubeconfig } from "./find-kubeconfig.ts";
import { RestConnection } from "./rest-connection.ts";

const apiVersion = "client.authentication.k8s.io/v1beta1";
const authority = testAuthority();

/** The server answers with the client's identity, and refuses the token `revoked`. */
async function setUp(script = "cat output", exec: object = {}) {
  const dir = mkdtempSync(`${tmpdir()}/sagong-exec-`);
  const tls = { ca: authority.ca, requestCert: true, rejectUnauthorized: false };
  const pair = authority.issue({ addresses: ["127.0.0.1"] });
  const server = createServer({ ...tls, ...pair }, ({ headers, socket }, response) => {
    const user = headers.authorization ?? (socket as TLSSocket).getPeerCertificate().subject.CN;
    response.writeHead(user === "Bearer revoked" ? 401 : 200).end(JSON.stringify(user));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const args = ["-c", `cd "$0"; echo $$ >>runs; ${script}`, dir];
  const file = {
    contexts: [{ name: "a", context: { cluster: "a", user: "a" } }],
    clusters: [{ name: "a", cluster: { server: url, "insecure-skip-tls-verify": true } }],
    users: [{ name: "a", user: { exec: { apiVersion, command: "sh", args, ...exec } } }],
  };
  writeFileSync(`${dir}/config`, JSON.stringify(file));
  const config = findKubeconfig({ kubeconfig: `${dir}/config`, context: "a", env: process.env });
  const clock = new VirtualClock();
  const connection = new RestConnection(config, { clock, isQuiet: true });
  onTestFinished(() => {
    connection.close();
    server.close();
    rmSync(dir, { recursive: true });
  });
  const runs = `${dir}/runs`;
  return {
    clock,
    connection,
    get: () => connection.json({ method: "GET", path: "/" }),
    pids: () => (existsSync(runs) ? readFileSync(runs, "utf8").split("\n").slice(0, -1) : []),
    offer: (status: object) =>
      writeFileSync(
        `${dir}/output`,
        JSON.stringify({ apiVersion, kind: "ExecCredential", status }),
      ),
  };
}

it("runs the program once for many requests, and again when its certificate expires", async () => {
  const { clock, get, offer, pids } = await setUp();
  for (const commonName of ["first", "second"]) {
    const { cert, key } = authority.issue({ commonName });
    const expirationTimestamp = new Date(clock.wallMs() + 60_000);
    offer({ clientCertificateData: cert, clientKeyData: key, expirationTimestamp });
    expect(await Promise.all([get(), get()])).toEqual([commonName, commonName]);
    expect(await get()).toBe(commonName);
    clock.advance(60_000);
  }
  expect(pids()).toHaveLength(2);
});

it("signs in again after a failure, and after a 401 for any kind of request", async () => {
  const { connection, get, offer, pids } = await setUp();
  await expect(get()).rejects.toThrow("Cannot sign in with sh: it failed with exit code 1");
  offer({ token: "revoked" });
  const stream = { path: "/", signal: new AbortController().signal };
  await expect(get()).rejects.toThrow("revoked");
  await expect(connection.upgrade({ ...stream, headers: {} })).rejects.toThrow("revoked");
  await expect(connection.connectChannels({ ...stream, count: 1 })).rejects.toThrow("revoked");
  offer({ token: "new" });
  expect([await get(), await get()]).toEqual(["Bearer new", "Bearer new"]);
  expect(pids()).toHaveLength(5);
});

it.each(["close", "timeout"])("ends a waiting program at the %s", async (end) => {
  const { clock, connection, get, pids } = await setUp("exec sleep 100");
  const answer = get();
  await expect.poll(pids).toHaveLength(1);
  if (end === "close") connection.close();
  else clock.advance(15 * 60_000);
  await expect(answer).rejects.toThrow("Cannot sign in");
  await vi.waitFor(() => expect(() => process.kill(Number(pids()[0]), 0)).toThrow("ESRCH"));
});

it.each([
  [`echo '{"token": "secret'`, {}, /: its output is neither JSON nor YAML$/],
  ["head -c 2000000 /dev/zero", {}, /its output is over 1048576 bytes/],
  ["", { command: "absent", installHint: "Install it" }, /not found\nInstall it/],
  ["", { interactiveMode: "Always" }, /standard input is not a free terminal/],
])("explains a failure (case %#)", async (script, exec, message) => {
  const { get } = await setUp(script, exec);
  await expect(get()).rejects.toThrow(message);
});
