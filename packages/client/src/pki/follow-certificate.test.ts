import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { connect } from "node:tls";
import { MetricsRegistry, silentLogger, VirtualClock } from "@sagong/base";
import { afterEach, expect, it } from "vitest";
import { connectWithKubeconfig } from "../connect-with-kubeconfig.ts";
import { startComponentServer } from "../controller/component-server.ts";
import { DelegatedAccess } from "../controller/delegated-access.ts";
import { followCertificate } from "./follow-certificate.ts";
import { writeKubeconfig } from "./kubeconfig-file.ts";
import { openPki } from "./pki.ts";

const dir = mkdtempSync(`${tmpdir()}/sagong-followed-`);
const kubeconfig = join(dir, "kubeconfig");
afterEach(() => rmSync(dir, { recursive: true, force: true }));

it("followCertificate() makes a scheduler serve its renewed kubeconfig certificate", async () => {
  const clock = new VirtualClock();
  const write = async (): Promise<string> => {
    const pki = await openPki(dir, { clock });
    const subject = { commonName: "system:kube-scheduler", organization: "" };
    const pair = await pki.clientCertificate("scheduler", subject);
    const server = "https://127.0.0.1:1";
    writeKubeconfig(kubeconfig, { server, ca: pki.ca, user: "scheduler", pair });
    return pair.cert;
  };
  const first = await write();
  const { client, config, currentCertificate } = connectWithKubeconfig(kubeconfig, { clock });
  const { caData: ca = "", certData: cert = "", keyData: key = "" } = config;
  if (!currentCertificate) throw new Error("expected a certificate");
  const tls = { ca, cert, key };
  const server = await startComponentServer(
    { component: "kube-scheduler", host: "127.0.0.1", port: 0, tls },
    { metrics: new MetricsRegistry(), access: new DelegatedAccess({ client, clock }), clock },
  );
  const end = followCertificate(server, currentCertificate, { clock, logger: silentLogger });
  const readServerCertificate = async (): Promise<string> => {
    const socket = connect({ port: server.port, host: "127.0.0.1", rejectUnauthorized: false });
    await once(socket, "secureConnect");
    const text = socket.getPeerX509Certificate()?.toString() ?? "";
    socket.destroy();
    return text.trim();
  };
  expect(await readServerCertificate()).toBe(first.trim());
  clock.advance(340 * 86_400_000);
  await setImmediate();
  const renewed = await write();
  expect(renewed).not.toBe(first);
  clock.advance(60_000);
  await setImmediate();
  expect(await readServerCertificate()).toBe(renewed.trim());
  await end();
  await server.close();
  await client.close();
});
