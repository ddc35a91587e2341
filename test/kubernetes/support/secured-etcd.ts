/** The original etcd with TLS and users. The common name of a certificate identifies the user. */
import type { ChildProcess } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { freePorts } from "@sagong/base/testing";
import { writeSelfSignedCertificate } from "../../support/self-signed.ts";
import { findTool, run } from "../../support/tools.ts";
import { retryUntil } from "../../support/until.ts";
import { spawnDaemon } from "../../support/spawn-daemon.ts";

const LIMIT_MS = 60_000;

export interface SecuredEtcd {
  readonly process: ChildProcess;
  /** Flags with which an API server connects as the user `kube`. */
  readonly flags: readonly string[];
}

/**
 * Starts etcd in the folder `dir`. The user `kube` can read and write only keys below the prefixes.
 */
export async function startSecuredEtcd(
  dir: string,
  prefixes: readonly string[],
): Promise<SecuredEtcd> {
  const [port, peerPort] = await freePorts(2);
  const endpoint = `https://127.0.0.1:${port}`;
  const peer = `http://127.0.0.1:${peerPort}`;
  const certificate = (name: string) => writeSelfSignedCertificate(dir, name, "IP:127.0.0.1");
  const own = await certificate("etcd");
  const root = await certificate("root");
  const kube = await certificate("kube");
  const authorities = `${dir}/authorities.crt`;
  writeFileSync(authorities, [own, root, kube].map(({ cert }) => readFileSync(cert)).join(""));
  const process = spawnDaemon(findTool("etcd") ?? "etcd", [
    `--data-dir=${dir}/etcd`,
    `--listen-client-urls=${endpoint}`,
    `--advertise-client-urls=${endpoint}`,
    `--listen-peer-urls=${peer}`,
    `--initial-advertise-peer-urls=${peer}`,
    `--initial-cluster=default=${peer}`,
    "--client-cert-auth",
    `--trusted-ca-file=${authorities}`,
    `--cert-file=${own.cert}`,
    `--key-file=${own.key}`,
  ]);
  const asRoot = [`--endpoints=${endpoint}`, `--cacert=${authorities}`];
  const ctl = async (line: string): Promise<void> => {
    const args = [...asRoot, `--cert=${root.cert}`, `--key=${root.key}`, ...line.split(" ")];
    const options = { env: { ETCDCTL_API: "3" } };
    const { code, stderr } = await run(findTool("etcdctl") ?? "etcdctl", args, options);
    if (code !== 0) throw new Error(stderr);
  };
  await retryUntil("etcd answers", LIMIT_MS, () => ctl("endpoint health"));
  for (const line of [
    "user add root --no-password",
    "user grant-role root root",
    "user add kube --no-password",
    "role add kube",
    ...prefixes.map((one) => `role grant-permission kube readwrite --prefix=true ${one}`),
    "user grant-role kube kube",
    "auth enable",
  ])
    await ctl(line);
  const flags = [
    `--etcd-servers=${endpoint}`,
    `--etcd-cafile=${authorities}`,
    `--etcd-certfile=${kube.cert}`,
    `--etcd-keyfile=${kube.key}`,
  ];
  return { process, flags };
}
