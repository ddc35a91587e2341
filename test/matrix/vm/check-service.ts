/**
 * Tests `sagong init --service` under a real systemd. The data is on its own disk. The image comes
 * from a registry that needs a login and a certificate authority, both configured in root's shell.
 */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { Machine } from "../../support/machines.ts";
import { writeSelfSignedCertificate } from "../../support/self-signed.ts";
import {
  IMAGE_PATH,
  portCheckCommand,
  REGISTRY_NAME,
  REGISTRY_PORT,
  startDaemon,
} from "../outside.ts";
import { eventually, expectNoLeftovers, type ScenarioContext, exercisePods } from "../scenario.ts";

const DISK = "/srv/data";
const DATA_DIR = `${DISK}/sagong`;
const LOGIN = Buffer.from("ada:secret").toString("base64");
const PRIVATE_IMAGE = `${REGISTRY_NAME}/${IMAGE_PATH}`;
const READY = /is ready after/g;
const HTTPS_PORT = 443;

export async function checkService(given: ScenarioContext, outside: Machine): Promise<void> {
  const { root, report } = given;
  const SSL_CERT_FILE = await startPrivateRegistry(outside);
  const user = given.user.withVariables({ SSL_CERT_FILE, KUBECONFIG: `${DATA_DIR}/kubeconfig` });
  const stage = { ...given, user };
  await root.runOrThrow(`
    truncate --size=4G /srv/disk
    mke2fs -q -t ext4 /srv/disk
    echo '/srv/disk ${DISK} ext4 loop,noauto 0 0' >>/etc/fstab
    systemctl daemon-reload
    systemctl start ${DISK}`);
  // The journal is cheaper to poll than the API, whose client starts slowly in an emulator.
  const waitForStart = (count: number): Promise<void> =>
    eventually(`the service is ready for time ${count}`, async () => {
      const lines = await root.runOrThrow("journalctl --output=cat --unit=sagong");
      assert.equal(lines.match(READY)?.length, count, lines);
    });
  await expectNoLeftovers(stage, async (noteTraces) => {
    try {
      report("init --service");
      await user.runOrThrow(`sagong init --service --single --data-dir ${DATA_DIR}`);
      await waitForStart(1);
      await exercisePods(stage, PRIVATE_IMAGE);
      report("start without the disk");
      await root.runOrThrow(
        `systemctl stop sagong && systemctl stop ${DISK} && test ! -e ${DATA_DIR}`,
      );
      await root.runOrThrow("systemctl start sagong");
      await waitForStart(2);
      await eventually("the pod runs again", () => user.runOrThrow("kubectl exec web -- true"));
      report("restart after a crash");
      await root.runOrThrow("systemctl kill --kill-whom=main --signal=KILL sagong");
      await waitForStart(3);
      await eventually("exec works again", () => user.runOrThrow("kubectl exec web -- true"));
      await noteTraces();
    } catch (cause) {
      const state = "kubectl get pods,events; journalctl --no-pager --lines=60 --unit=sagong";
      const { stdout } = await user.run(`set +e; ${state}`);
      throw new Error(`${String(cause)}\n${stdout}`, { cause });
    }
    report("uninstall");
    await user.runOrThrow("sagong uninstall --yes");
  });
}

/** Logs root in, as `docker login` does. Returns the path of the registry's certificate. */
async function startPrivateRegistry(outside: Machine): Promise<string> {
  const { cert, key } = await writeSelfSignedCertificate(
    "/root",
    "registry",
    `DNS:${REGISTRY_NAME}`,
  );
  mkdirSync("/root/.docker");
  const config = { auths: { [REGISTRY_NAME]: { auth: LOGIN } } };
  writeFileSync("/root/.docker/config.json", JSON.stringify(config));
  const gate = fileURLToPath(new URL("registry-gate.ts", import.meta.url));
  const words = [process.execPath, gate, cert, key, LOGIN, HTTPS_PORT, REGISTRY_PORT];
  await startDaemon(outside, words.join(" "), portCheckCommand(HTTPS_PORT));
  return cert;
}
