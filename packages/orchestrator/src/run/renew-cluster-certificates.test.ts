import { X509Certificate } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { setImmediate } from "node:timers/promises";
import { VirtualClock } from "@sagong/base";
import { type KeyPair, openPki } from "@sagong/client/pki";
import { afterEach, expect, it } from "vitest";
import { clusterLayout } from "../layout/layout.ts";
import { writeKubeconfigs } from "../layout/write-kubeconfigs.ts";
import { agentCertificate, renewClusterCertificates } from "./renew-cluster-certificates.ts";

const MONTH_MS = 30 * 86_400_000;
const dataDir = mkdtempSync(`${tmpdir()}/sagong-kept-certificates-`);
afterEach(() => rmSync(dataDir, { recursive: true, force: true }));

/** Records the certificate that it was last given. */
class FakeCertificateHolder {
  shown: KeyPair & { readonly ca: string };
  constructor(first: KeyPair, ca: string) {
    this.shown = { ...first, ca };
  }
  renewCertificate(tls: KeyPair & { readonly ca: string }): void {
    this.shown = tls;
  }
}

it("renewClusterCertificates() keeps an in-process cluster valid for years", async () => {
  const clock = new VirtualClock();
  const layout = clusterLayout({
    dataDir,
    members: 1,
    nodes: 1,
    portOffset: 0,
    transport: "http2",
  });
  const say = (): void => {};
  await writeKubeconfigs(layout, { clock, say });
  const pki = await openPki(layout.pkiDir, { clock });
  const agent = new FakeCertificateHolder(await agentCertificate(pki, "node-1", layout), pki.ca);
  const metrics = new FakeCertificateHolder(pki.apiServer, pki.ca);
  const end = renewClusterCertificates(
    layout,
    { agents: new Map([["node-1", agent]]), components: [metrics] },
    {
      clock,
      say,
      publishCa: (ca) => {
        published = ca;
        return Promise.resolve();
      },
    },
  );
  let published = pki.ca;
  const endsMs = (cert: string): number => Date.parse(new X509Certificate(cert).validTo);
  const inKubeconfig = (): string => {
    const text = readFileSync(layout.kubeconfig, "utf8");
    const [, base64 = ""] = /client-certificate-data: "?([\w+/=]+)/.exec(text) ?? [];
    return Buffer.from(base64, "base64").toString();
  };
  const inStore = (name: string): string =>
    readFileSync(`${layout.storePkiDir}/${name}.crt`, "utf8");
  // The CAs are valid for 120 months.
  const everyMonth = Array.from({ length: 13 }, () => 1);
  for (const months of [...everyMonth, 95, ...everyMonth]) {
    // Certificates are checked every half day. The last check must have finished.
    clock.advance(months * MONTH_MS);
    for (let turn = 0; turn < 20; turn++) await setImmediate();
    const shown = [agent.shown, metrics.shown].flatMap(({ ca, cert }) => [ca, cert]);
    for (const cert of [...shown, inKubeconfig(), published, inStore("ca"), inStore("member")]) {
      expect(endsMs(cert)).toBeGreaterThan(clock.wallMs());
    }
  }
  await end();
});
