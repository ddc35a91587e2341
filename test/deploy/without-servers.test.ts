/** Runs the guide's commands for a deployment without servers, as an ordinary user. */
import { readFileSync } from "node:fs";
import { expect, it, onTestFinished } from "vitest";
import { TestComputer } from "../compose/test-computer.js";
import { hasMachines } from "../support/machines.js";
import { repositoryRoot } from "../support/repository-root.js";
import { findTool } from "../support/tools.js";

const canRun = hasMachines() && findTool("buildah") && findTool("newuidmap");

/** Like most apps, this one listens on all addresses. */
const COMPOSE = `name: shop
services:
  web: { build: ., expose: [3000], init: true, command: httpd -f -p 3000 -h /www }
`;

it.skipIf(!canRun)("the guide's cluster takes a second release and a rollback", async () => {
  const guide = readFileSync(`${repositoryRoot()}/docs/operate/deploy.md`, "utf8");
  const [, start] =
    /## Try it without servers\n[^]*?```text\n([^]*?)\nsagong deploy/.exec(guide) ?? [];
  const computer = await TestComputer.open({ isRoot: false });
  onTestFinished(() => computer.close());
  const folder = await computer.write("image", new Map([["compose.yaml", COMPOSE]]));
  const script = `set -e
sagong() { "${process.execPath}" "${computer.sagong}" "$@"; }
trap 'sagong stop' EXIT
${start}
sagong deploy --yes
echo changed >root/www/index.html
sagong deploy --yes
sagong rollback --yes`;

  const { code, stdout, stderr } = await computer.run(script, folder);

  expect(stdout + stderr).toMatch(/Release 2 is live[^]*Release 3 is live/);
  expect(code).toBe(0);
});
