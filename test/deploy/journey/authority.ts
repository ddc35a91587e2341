/** Pebble, the test server of Let's Encrypt, and the site's DNS server. Both run on the laptop. */
import { writeFileSync } from "node:fs";
import type { Machine } from "../../support/machines.ts";
import { retryUntil } from "../../support/until.ts";
import { LAPTOP_ADDRESS } from "../support/cloud-network.ts";
import { spawnDaemon } from "../../support/spawn-daemon.ts";

export interface Authority {
  readonly acmeFlags: readonly string[];
  readonly rootFile: string;
  close(): void;
}

const HOST = "acme.test";
const START_MS = 60_000;

/** `records` maps names to addresses. No other name resolves. */
export async function startAuthority(
  laptop: Machine,
  folder: string,
  records: Readonly<Record<string, readonly string[]>>,
): Promise<Authority> {
  const [certificate, privateKey] = [`${folder}/acme.pem`, `${folder}/acme.key`];
  const rootFile = `${folder}/root.pem`;
  await laptop.runOrThrow(
    `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${HOST} -addext subjectAltName=DNS:${HOST},IP:127.0.0.1 -out ${certificate} -keyout ${privateKey}`,
  );
  const pebble = {
    listenAddress: `${LAPTOP_ADDRESS}:14000`,
    managementListenAddress: "127.0.0.1:15000",
    certificate,
    privateKey,
    httpPort: 80,
    certificateValidityPeriod: 90 * 86_400,
  };
  writeFileSync(`${folder}/pebble.json`, JSON.stringify({ pebble }));
  const children = [
    `env PEBBLE_VA_NOSLEEP=1 pebble -strict -config=${folder}/pebble.json -dnsserver=${LAPTOP_ADDRESS}:53`,
    `pebble-challtestsrv -dns01=${LAPTOP_ADDRESS}:53 -management=127.0.0.1:8055 -defaultIPv4= -defaultIPv6= -http01= -https01= -tlsalpn01=`,
  ].map((line) => {
    const [program = "", ...words] = [...laptop.prefix, ...line.split(" ")];
    return spawnDaemon(program, words);
  });
  const close = (): void => children.forEach((child) => child.kill());
  const ask = (words: string): Promise<string> =>
    retryUntil("pebble answers", START_MS, () =>
      laptop.runOrThrow(`curl -fsS --noproxy '*' ${words}`),
    );
  try {
    await ask(`--cacert ${certificate} -o ${rootFile} https://127.0.0.1:15000/roots/0`);
    for (const [host, addresses] of Object.entries({ ...records, [HOST]: [LAPTOP_ADDRESS] }))
      await ask(`-d '${JSON.stringify({ host, addresses })}' http://127.0.0.1:8055/add-a`);
  } catch (error) {
    close();
    throw error;
  }
  const acmeFlags = [`--acme-server=https://${HOST}:14000/dir`, `--acme-ca=${certificate}`];
  return { acmeFlags, rootFile, close };
}
