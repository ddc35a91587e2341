/** The folders of a node that may hold data, which deleting the node would strand. Pure. */
import type { Node } from "../../gen/core-v1.ts";

/** A Node annotation: the folders that may be repositories, separated by commas. */
export const BACKUP_FOLDERS = "sagong.dev/backup-folders";

export function allowedBackupFolders(node: Node | undefined): readonly string[] {
  return (node?.metadata.annotations?.[BACKUP_FOLDERS] ?? "")
    .split(",")
    .map((folder) => folder.trim().replace(/(?<=.)\/$/, ""))
    .filter((folder) => folder !== "");
}
