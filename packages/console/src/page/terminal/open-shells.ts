/** The shells that are open on this page. They stay open while the user looks at other pages. */
import { type ReadonlySignal, signal } from "@preact/signals";
import type { ObjectLocation } from "../../protocol/objects.ts";

export interface ShellTab {
  readonly id: number;
  /** A pod, or an object with pods. */
  readonly place: ObjectLocation;
  readonly container: string;
}

const shells = signal<readonly ShellTab[]>([]);
const current = signal<number | undefined>(undefined);
let lastId = 0;

export const openShells: ReadonlySignal<readonly ShellTab[]> = shells;
/** ID of the visible shell. Undefined: only the names of the shells are visible. */
export const currentShell: ReadonlySignal<number | undefined> = current;

export function openShell(place: ObjectLocation, container: string): void {
  const id = ++lastId;
  shells.value = [...shells.value, { id, place, container }];
  current.value = id;
}

export function showShell(id: number | undefined): void {
  current.value = id;
}

export function closeShell(id: number): void {
  shells.value = shells.value.filter((one) => one.id !== id);
  if (current.value === id) current.value = shells.value.at(-1)?.id;
}
