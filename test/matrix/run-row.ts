/** Runs the scenario on a machine that is made of namespaces. */
import { chmodSync, mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { removeTreeSync } from "@sagong/base/real";
import { Machine } from "../support/machines.ts";
import { OrdinaryUser } from "../support/ordinary-user.ts";
import { checkNeighbours } from "./neighbours.ts";
import { openExternalNetwork, OUTSIDE_ADDRESS } from "./outside.ts";
import { prepareMachine, variablesOf } from "./prepare-machine.ts";
import type { Row } from "./rows.ts";
import { IMAGE, runScenario } from "./scenario.ts";
import { Shell } from "./shell.ts";

export interface OpenedMachine {
  readonly kit: string;
  /** A temporary folder, which is removed with the machine. */
  readonly folder: string;
  readonly machine: Machine;
  readonly outside: Machine;
  readonly root: Shell;
  /** Undefined if the row's user is root. */
  readonly ordinary: OrdinaryUser | undefined;
  /** Adds work that runs after the machine's processes have ended. */
  readonly onClose: (end: () => unknown) => void;
}

export function runRow(
  kit: string,
  row: Row,
  report: (step: string) => void = () => {},
): Promise<void> {
  return withMachine(kit, row, ({ root, ordinary, outside }) => {
    const shell = ordinary ? new Shell(ordinary.prefix()) : root;
    const user = shell.withVariables(variablesOf(kit, row));
    const stage = { row, root, user, computer: new Shell(outside.prefix), report };
    return runScenario(stage, { afterStart: () => checkNeighbours(stage, IMAGE) });
  });
}

/** Creates the row's machine, and removes it after `use`. */
export async function withMachine<T>(
  kit: string,
  row: Row,
  use: (opened: OpenedMachine) => Promise<T>,
): Promise<T> {
  const folder = mkdtempSync(`${tmpdir()}/sagong-row-`);
  const endings: (() => unknown)[] = [() => removeTreeSync(folder)];
  try {
    const machine = await Machine.open("laptop", { hasOwnProcesses: true });
    endings.push(() => machine.close());
    const outside = await openExternalNetwork(kit, row, machine.pid);
    endings.push(() => outside.close());
    for (const name of ["home", "images"]) mkdirSync(`${folder}/${name}`);
    writeFileSync(`${folder}/resolv.conf`, `nameserver ${OUTSIDE_ADDRESS}\n`, { mode: 0o644 });
    const root = new Shell([...machine.prefix, "env", `--chdir=${folder}/home`]).withVariables({
      HOME: `${folder}/home`,
    });
    await root.runOrThrow(`
      mount --bind ${folder}/resolv.conf /etc/resolv.conf
      mkdir -p /var/lib/sagong
      mount --bind ${folder}/images /var/lib/sagong`);
    await prepareMachine(root.withVariables({ TMPDIR: folder }), kit, row);
    const ordinary = row.user === "ordinary" ? await OrdinaryUser.add(machine) : undefined;
    // Other accounts may enter the home, as on many machines.
    chmodSync(ordinary?.home ?? folder, 0o755);
    const onClose = (end: () => unknown): void => void endings.unshift(end);
    onClose(() => ordinary?.remove());
    return await use({ kit, folder, machine, outside: outside.machine, root, ordinary, onClose });
  } finally {
    for (const end of endings.toReversed()) await end();
  }
}
