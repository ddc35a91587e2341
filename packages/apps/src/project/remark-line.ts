import type { Remark } from "@sagong/compose";

export function remarkLine({ path, text, isLoss }: Remark): string {
  return `${isLoss ? "Warning" : "Note"}: ${path}: ${text}`;
}
