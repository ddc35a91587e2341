import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ApiServer } from "@sagong/apiserver";
import { seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { objectClientSuite } from "@sagong/fixtures/object-client-suite";
import { openMemoryCluster } from "@sagong/insight/fork";
import { openPki } from "../pki/pki.ts";
import { RestConnection } from "./rest-connection.ts";
import { RestObjectClient } from "./rest-object-client.ts";

objectClientSuite("RestObjectClient", async () => {
  const clock = realClock();
  const cluster = await openMemoryCluster({ clock });
  const { registry, schema, storage } = cluster;
  const dir = mkdtempSync(join(tmpdir(), "sagong-rest-"));
  const pki = await openPki(dir, { clock });
  const subject = { commonName: "admin", organization: "system:masters" };
  const pair = await pki.clientCertificate("admin", subject);
  const server = await ApiServer.listen(
    { host: "127.0.0.1", port: 0, tls: { ...pki.apiServer, ca: pki.ca }, version: "test" },
    {
      registry,
      schema,
      clock,
      random: seededRandom(1),
      logger: silentLogger,
      isStoreReady: () => Promise.resolve(true),
      nodeClient: { ...pair, ca: pki.ca },
    },
  );
  const connection = new RestConnection({
    server: `https://127.0.0.1:${server.port}`,
    objectServer: undefined,
    namespace: "default",
    caData: pki.ca,
    skipTlsVerify: false,
    certData: pair.cert,
    keyData: pair.key,
    token: undefined,
  });
  const client = new RestObjectClient(connection);
  return {
    client,
    compact: () => storage.compact(),
    close: async () => {
      await client.close();
      await server.close();
      await cluster.close();
      rmSync(dir, { recursive: true });
    },
  };
});
