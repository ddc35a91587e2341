import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { canCreateNetworkNamespaces, NetworkNamespace } from "@sagong/base/testing";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { nftName } from "./nft-text.ts";
import { Nftables } from "./nftables.ts";

describe.skipIf(!canCreateNetworkNamespaces())("Nftables", () => {
  let network: NetworkNamespace;
  let nftables: Nftables;

  beforeAll(async () => {
    network = await NetworkNamespace.open();
    nftables = new Nftables({ command: [...network.entrance, "nft"] });
  });
  afterAll(async () => {
    await nftables.close();
    await network.close();
  });

  it("run() executes scripts in order, and returns their output", async () => {
    const made = nftables.run("add table inet first\nadd chain inet first one");
    const listed = nftables.run("list table inet first");
    await made;
    expect(await listed).toContain("chain one");
  });

  it("run() changes nothing if one line is rejected, and reports that line", async () => {
    const text = "add table inet second\nadd rule inet second nothing accept";
    await expect(nftables.run(text)).rejects.toMatchObject({
      fault: "refused",
      message:
        "Cannot change nftables: Could not process rule: No such file or directory in line 2: add rule inet second nothing accept",
    });
    expect(await nftables.run("list tables")).not.toContain("second");
    await nftables.run("add table inet third");
  });

  it("runInSession() executes small and large scripts in order, alongside run()", async () => {
    const addresses = Array.from({ length: 10_000 }, (_, i) => `10.0.${i >> 8}.${i & 255}`);
    const changes = [
      nftables.runInSession(
        "add table inet fifth\nadd set inet fifth every { type ipv4_addr; }\nadd chain inet fifth one",
      ),
      nftables.runInSession(`add element inet fifth every { ${addresses.join(", ")} }\n`),
      nftables.run("delete element inet fifth every { 10.0.0.1 }"),
      nftables.runInSession(
        "add element inet fifth every { 10.0.0.1 }\nadd rule inet fifth one accept\n",
      ),
    ];
    await Promise.all(changes);
    const listed = await nftables.run("list table inet fifth");
    expect(listed.match(/10\.0\.\d+\.\d+/g)).toHaveLength(addresses.length);
    expect(listed.match(/accept/g)).toHaveLength(1);
  });

  it("runInSession() rejects only the call that failed, and continues", async () => {
    await nftables.run("add table inet sixth");
    const good = (name: string): Promise<void> =>
      nftables.runInSession(`add chain inet sixth ${name}`);
    const results = await Promise.allSettled([
      good("a"),
      nftables.runInSession("add chain inet sixth lost\nadd rule inet sixth nothing accept"),
      good("b"),
      nftables.runInSession("add chain inet sixth {"),
      good("c"),
    ]);
    expect(results.map(({ status }) => status === "fulfilled")).toEqual([
      true,
      false,
      true,
      false,
      true,
    ]);
    expect(results[1]).toMatchObject({
      reason: {
        message:
          "Cannot change nftables: Could not process rule: No such file or directory in line 2: add rule inet sixth nothing accept",
      },
    });
    const listed = await nftables.run("list table inet sixth");
    expect([...listed.matchAll(/chain (\w+)/g)].map(([, name]) => name)).toEqual(["a", "b", "c"]);
  });

  /** An nft command in which `script` replaces `nft -i`. */
  const withSession = (script: string): Nftables =>
    new Nftables({
      command: [
        ...network.entrance,
        "sh",
        "-c",
        `if [ "$1" = -i ]; then ${script}; fi; exec nft "$@"`,
        "sh",
      ],
    });

  it("runInSession() reports an unknown outcome when the nft process exits, and restarts nft", async () => {
    const dir = mkdtempSync(`${tmpdir()}/sagong-nftables-`);
    const endsOnce = `if mkdir ${dir}/ended; then read none; read word; echo "Error: \n$word" >&2; read change; exit; fi`;
    const changed = withSession(endsOnce);
    try {
      await expect(changed.runInSession("add table inet seventh")).rejects.toThrow(
        "Cannot change nftables: nft ended before it answered",
      );
      expect(await nftables.run("list tables")).not.toContain("seventh");
      await changed.runInSession("add table inet seventh");
      expect(await nftables.run("list tables")).toContain("seventh");
    } finally {
      await changed.close();
      rmSync(dir, { recursive: true });
    }
  });

  it("prepare() starts the nft process ahead of the next change", async () => {
    const dir = mkdtempSync(`${tmpdir()}/sagong-nftables-`);
    const nftables = withSession(`touch ${dir}/started`);
    try {
      await nftables.prepare();
      expect(existsSync(`${dir}/started`)).toBe(true);
      rmSync(`${dir}/started`);
      await nftables.runInSession("add table inet ninth");
      expect(existsSync(`${dir}/started`)).toBe(false);
    } finally {
      await nftables.close();
      rmSync(dir, { recursive: true });
    }
  });

  it("runInSession() works if `nft -i` is not available", async () => {
    await withSession("exit 1").runInSession("add table inet eighth");
    expect(await nftables.run("list tables")).toContain("eighth");
  });

  it("run() reports missing privileges when it does not run as root", async () => {
    const asNobody = ["setpriv", "--reuid=65534", "--clear-groups", "--inh-caps=-all", "nft"];
    const forbidden = new Nftables({ command: [...network.entrance, ...asNobody] });
    await expect(forbidden.run("add table inet fourth")).rejects.toMatchObject({
      fault: "forbidden",
      message: "Cannot change nftables: operation not permitted, expected root or CAP_NET_ADMIN",
    });
  });

  it("nftName() turns any text into valid nft syntax", async () => {
    const name = nftName("pod", `default/1"; é\n${"x".repeat(300)}`);
    await nftables.run(
      `add table inet names\nadd chain inet names ${name}\nadd rule inet names ${name} accept`,
    );
    expect(await nftables.run("list table inet names")).toContain(`chain ${name}`);
  });
});

describe("Nftables without nft", () => {
  it("run() passes its text unchanged to a program that opens /dev/stdin, as nft 0.9.8 does", async () => {
    const text = "$HOME `id` \\\nEND\n".repeat(10_000);
    expect(await new Nftables({ command: ["sh", "-c", "cat /dev/stdin"] }).run(text)).toBe(text);
  });

  it("run() says what to install", async () => {
    const missing = new Nftables({ command: ["/nowhere/nft"] });
    await expect(missing.run("list tables")).rejects.toMatchObject({
      fault: "missing",
      message:
        "Cannot run /nowhere/nft: there is no such program, expected the package nftables to be installed",
    });
  });

  it("nftName() keeps long keys distinct when it truncates them", () => {
    const long = "x".repeat(300);
    expect(nftName("pod", `${long}1`)).not.toBe(nftName("pod", `${long}2`));
  });
});
