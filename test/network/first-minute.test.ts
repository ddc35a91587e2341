/** An ordinary user starts a cluster without flags, and types the first examples of the manual. */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { shellQuoted } from "@sagong/base";
import { findExecutable, toolFolders } from "@sagong/base/real";
import { describe, expect, it, onTestFinished } from "vitest";
import { reportOf } from "../support/doctor-machine.ts";
import { hasMachines, Machine } from "../support/machines.ts";
import { OrdinaryUser } from "../support/ordinary-user.ts";
import { shellBlocksOf } from "../support/paste-problems.ts";
import { repositoryRoot } from "../support/repository-root.ts";

const LIMIT_MS = 200_000;
const ALL = ["runc", "slirp4netns", "pasta", "newuidmap", "nft"] as const;

const pathOf = (program: string): string | undefined => findExecutable(program, toolFolders());

function blockOf(page: string, text: string): string {
  const blocks = shellBlocksOf(readFileSync(`${repositoryRoot()}/${page}`, "utf8"));
  return blocks.find((block) => block.includes(text)) ?? `echo no block has ${text}; false`;
}

describe.skipIf(!hasMachines() || !ALL.every((one) => pathOf(one)))("without root", () => {
  it.each([
    { lacks: [], says: /from their images, by runc(?![^]*To add)/ },
    {
      lacks: ["runc", "slirp4netns", "pasta"],
      says: /^Only pods with the image "host" run.*\n.* start again: sudo .* runc slirp4netns$/m,
    },
    {
      lacks: ALL,
      says: /new cluster: sudo .* runc nftables slirp4netns uidmap\n.*--network=host$/m,
    },
  ] as const)("the first minute is calm on a machine that lacks $lacks", async (row) => {
    const machine = await Machine.open("laptop");
    const user = await OrdinaryUser.add(machine);
    const type = (lines: string): Promise<string> =>
      user.runOrThrow(`PATH=$PWD/bin:$PATH NO_PROXY="*" bash -ec ${shellQuoted(lines)} 2>&1`, {
        timeoutMs: LIMIT_MS,
      });
    onTestFinished(async () => {
      await type("sagong stop");
      await machine.close();
      user.remove();
    });
    for (const program of row.lacks) await user.replaceFile(pathOf(program) ?? "", "");
    mkdirSync(`${user.home}/bin`);
    const wrapper = `#!/bin/sh\nexec "${process.execPath}" "${user.program}" "$@"\n`;
    writeFileSync(`${user.home}/bin/sagong`, wrapper, { mode: 0o755 });
    cpSync(`${repositoryRoot()}/examples/hello`, `${user.home}/examples/hello`, {
      recursive: true,
    });

    const expectCalmDoctor = async (): Promise<void> => {
      const doctor = await user.run(["bin/sagong", "doctor", "-o", "json"], {
        timeoutMs: LIMIT_MS,
      });
      expect(reportOf(doctor)).toMatchObject({ code: 0, problems: [] });
    };
    await expectCalmDoctor();
    await type("sagong start --detach");
    await expectCalmDoctor();
    expect(await type("sagong status")).toContain("No problem");
    const said = readFileSync(`${user.home}/.sagong/log/start.log`, "utf8");
    expect(said).toMatch(row.says);
    expect(said).toMatch(/with all its data\.\n$/);

    for (const text of ["NodePort", "create ingress"])
      expect(await type(blockOf("docs/operate/networking.md", text))).toMatch(/hello$/);
    for (const url of ["http://localhost:30080", "http://site.localhost:10008"])
      expect(await type(`sagong why --exit-code ${url}`)).toContain("has no fault on its way");
    expect(await type(blockOf("docs/develop/tour.md", "cat > web.yaml"))).toMatch(/^web-[-\w]+$/m);
    await type("sagong rollout status deployment/web"); // The block ends with more replicas.
    expect(await type("sagong status")).toMatch(
      row.lacks === ALL ? / default .*node port 30080/ : / default .*localhost:30080/,
    );
    expect(await type("sagong why default")).toMatch(/^All \d+ objects are healthy/);
    const restart = "sagong stop; sagong start --detach";
    const after = await type(`${restart}; sagong get pods; sagong status; sagong why`);
    expect(after).not.toMatch(/Error|crash|incident/i);
    expect(await type(blockOf("README.md", "rollout status"))).toContain("successfully rolled out");
  });
});
