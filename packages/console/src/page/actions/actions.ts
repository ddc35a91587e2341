/** The actions that pages offer, with their names and icons. */
import {
  Ban,
  CircleCheck,
  LogOut,
  type LucideIcon,
  Pause,
  Pencil,
  Play,
  Plus,
  RotateCw,
  Scaling,
  Trash2,
} from "lucide-preact";
import { actionsOfType } from "../../actions/offered-actions.ts";
import type { ActionName } from "../../protocol/actions.ts";
import { past } from "../past.ts";

export interface Action {
  readonly name: ActionName | "create";
  /** Text of a button or a menu item: `Restart`. */
  readonly title: string;
  readonly icon: LucideIcon;
  /** Whether it removes pods or data. */
  readonly isDangerous: boolean;
  /** Whether it can be applied to several objects at once. */
  readonly isForSeveral: boolean;
}

/** Needs no object: `startAction(CREATE_ACTION, [])`. */
export const CREATE_ACTION: Action = {
  name: "create",
  title: "Create from YAML",
  icon: Plus,
  isDangerous: false,
  isForSeveral: false,
};

const ACTIONS: Readonly<Record<ActionName, Pick<Action, "title" | "icon"> & Partial<Action>>> = {
  restart: { title: "Restart", icon: RotateCw },
  scale: { title: "Scale", icon: Scaling },
  run: { title: "Run now", icon: Play },
  suspend: { title: "Suspend", icon: Pause },
  resume: { title: "Resume", icon: Play },
  cordon: { title: "Cordon", icon: Ban },
  uncordon: { title: "Uncordon", icon: CircleCheck },
  drain: { title: "Drain", icon: LogOut, isDangerous: true },
  edit: { title: "Edit", icon: Pencil, isForSeveral: false },
  delete: { title: "Delete", icon: Trash2, isDangerous: true },
  force: { title: "Delete by force", icon: Trash2, isDangerous: true },
};

/** The actions of a type, with the usual one first and Delete last. Empty in the past view. */
export function actionsOf(type: string): readonly Action[] {
  return actionsNamed(actionsOfType(type));
}

/** Empty in the past view. */
export function actionsNamed(names: readonly ActionName[]): readonly Action[] {
  if (past.value) return [];
  return names.map((name) => ({ name, isDangerous: false, isForSeveral: true, ...ACTIONS[name] }));
}
