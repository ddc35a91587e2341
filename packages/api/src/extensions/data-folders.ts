/** The folders of a node that may hold data, which deleting the node would strand. Pure. */
import type { Node } from "../gen/core-v1.ts";

/** A Node annotation: the folders in which add-ons may keep data, separated by commas. */
export const DATA_FOLDERS = "sagong.dev/backup-folders";

export function dataFoldersOf(node: Node | undefined): readonly string[] {
  return (node?.metadata.annotations?.[DATA_FOLDERS] ?? "")
    .split(",")
    .map((folder) => folder.trim().replace(/(?<=.)\/$/, ""))
    .filter((folder) => folder !== "");
}
